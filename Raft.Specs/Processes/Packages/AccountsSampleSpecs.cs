using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using Raft.Specs.Tools.Fixtures;
using Xunit.Abstractions;

namespace Raft.Specs.Processes.Packages;

/// <summary>The sample with persistent actors, copied out of the clone and built with the packed packages.</summary>
[Collection("processes")]
public sealed class AccountsSampleSpecs(ITestOutputHelper output) : IAsyncLifetime, IDisposable
{
    private const int Voters = 3, Accounts = 20;

    private static readonly int[] Members = [0, 1, 2, 3, 4];
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    /// <summary>The sample sends a deposit again after 5 s without an answer. A timer can be a little early.</summary>
    private static readonly TimeSpan RepeatsAfter = TimeSpan.FromSeconds(4.9);

    private readonly UserFolder _folder = new();
    private readonly HttpClient _http = new()
    {
        Timeout = TimeSpan.FromSeconds(10),
        DefaultRequestHeaders = { Authorization = new("Bearer", "my-token") },
    };

    private readonly CancellationTokenSource _stop = new();
    private readonly (int Http, int Akka)[] _ports = [.. Members.Select(_ => (FreePort.Next(), FreePort.Next()))];
    private readonly Dictionary<int, HostProcess> _processes = [];
    private readonly ConcurrentQueue<Receipt> _acknowledged = [];
    private readonly HashSet<int> _notLive = [];
    private readonly List<Line[]> _projections = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _stop.CancelAsync();
        foreach (var process in _processes.Values)
            await process.DisposeAsync();
    }

    public void Dispose() => Array.ForEach<IDisposable>([_stop, _http, _folder], one => one.Dispose());

    [UnixFact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task No_event_is_lost_doubled_or_renumbered_by_a_killed_leader_a_pause_and_a_rolling_restart()
    {
        await Build();
        Array.ForEach(Members, Start);
        var writers = Task.WhenAll(Enumerable.Range(0, Accounts).Select(Write));
        await Serves("the start");

        await _processes[await Leader()].Kill();
        await Serves("a killed leader");
        var paused = _processes[await Leader()];
        paused.Signal("STOP");
        await Task.Delay(Pause);
        paused.Signal("CONT");
        await Serves("a pause of the leader");
        // On a busy machine this also happens by itself, when the first seed node reaches nobody in time.
        await _processes[0].DisposeAsync();
        Start(0, seeds: 1);
        _notLive.Clear();
        await Until("the lone seed node fails its liveness probe", () => Task.FromResult(_notLive.Contains(0)));
        await Serves("the first seed node has formed a cluster of its own");
        foreach (var member in Members)
        {
            _processes[member].Signal("TERM");
            await _processes[member].Exit(Wait.Limit);
            await Serves($"the restart of member {member}");
        }

        await _stop.CancelAsync();
        await writers;
        var stored = await Settled();
        Check(stored);
        await Until("the singleton has counted each event once", async () =>
            await Get<Audit>(0, "audit") == new Audit(stored.Length, stored.Length));
    }

    private void Check(Line[] stored)
    {
        Assert.Distinct(stored.Select(line => line.Reference));
        var numberOf = stored.ToDictionary(line => (line.Account, line.Reference), line => line.Number);
        foreach (var one in _acknowledged)
        {
            Assert.True(numberOf.TryGetValue((one.Account, one.Reference), out var number), $"{one} is lost");
            // The answer to a repetition has the present number, which an earlier, abandoned request may have raised.
            Assert.True(number == one.Number || (one.IsRepeated && number < one.Number), $"{one} is event {number}");
            if (number != one.Number)
                output.WriteLine($"{one} is event {number}");
        }

        Assert.All(stored.GroupBy(line => line.Account, line => (int)line.Number), numbers =>
            Assert.Equal(Enumerable.Range(1, numbers.Count()), numbers));
        Assert.All(_projections, seen => Assert.True(seen.SequenceEqual(stored.Take(seen.Length))));
        output.WriteLine($"{_acknowledged.Count} events were acknowledged and {stored.Length} stored; "
            + $"{_projections.Count} states of projections have the stored order");
    }

    /// <summary>Waits until each projection has all stored events, and returns those.</summary>
    private async Task<Line[]> Settled()
    {
        Line[]? stored = null;
        await Until("each projection has exactly the stored events", async () =>
            (stored = await Get<Line[]>(0, "events")) is not null
            && (await Projections()).All(seen => seen?.SequenceEqual(stored) == true));
        return stored!;
    }

    /// <summary>Waits until each account has acknowledged another event, and each member has projected it.</summary>
    private async Task Serves(string after)
    {
        var known = _acknowledged.Count;
        await Until($"all accounts write after {after}", () =>
            Task.FromResult(_acknowledged.Skip(known).DistinctBy(one => one.Account).Count() == Accounts));
        known = _acknowledged.Count;
        Line[]?[] seen = [];
        await Until($"all members are back after {after}", async () =>
            (await Task.WhenAll(Members.Select(member => Get<Balance>(member, "accounts/0"))))
                .All(one => one is not null)
            && (seen = await Projections()).All(lines => lines?.Length >= known));
        _projections.AddRange(seen!);
        output.WriteLine($"{_clock.Elapsed.TotalSeconds:F0} s: {known} events after {after}");
    }

    private async Task<int> Leader()
    {
        Group? group = null;
        await Until("three voters have a leader", async () =>
            (group = await Get<Group>(0, "raft/groups/journal/v1/status")) is { Leader: not null }
            && group.Peers.Count(peer => peer.Role == "voter") == Voters - 1);
        return Array.FindIndex(_ports, port => group!.Leader == $"127.0.0.1-{port.Akka}");
    }

    // As Kubernetes does, it restarts a process that has ended, such as the paused member that Akka.Cluster has downed,
    // and one that fails its liveness probe.
    private Task Until(string what, Func<Task<bool>> holds) => Wait.Until(what, async () =>
    {
        await Task.Delay(200);
        var fails = await Task.WhenAll(Members.Select(FailsProbe));
        _notLive.UnionWith(Members.Where(member => fails[member]));
        foreach (var member in Members.Where(member => _processes[member].HasExited || fails[member]))
        {
            output.WriteLine($"member {member} restarts, because it {(fails[member] ? "is not live" : "has ended")}");
            await _processes[member].DisposeAsync();
            Start(member);
        }

        return await holds();
    }, () => string.Join(
        "\n\n", _processes.Values.Select(one => string.Concat((one.Output + one.Error).TakeLast(4000)))));

    private async Task Write(int account)
    {
        for (var i = 0; !_stop.IsCancellationRequested; i++)
        {
            var (deposit, begun) = (new { Reference = $"{account}-{i}", Amount = 1 }, _clock.Elapsed);
            if (await Get<Balance>((account + i) % Members.Length, $"accounts/{account}", deposit) is { } balance)
            {
                _acknowledged.Enqueue(new(
                    $"account-{account}", balance.Number, deposit.Reference, _clock.Elapsed - begun >= RepeatsAfter));
                Assert.Equal(balance.Number, balance.Sum);      // so each recovery had each event once
            }

            await Task.Delay(200);
        }
    }

    private Task<Line[]?[]> Projections() => Task.WhenAll(Members.Select(member => Get<Line[]>(member, "statement")));

    private Task<bool> FailsProbe(int member) => Request(
        member, "health/live", null, response => Task.FromResult(
            response.StatusCode == HttpStatusCode.ServiceUnavailable));

    private Task<T?> Get<T>(int member, string path, object? posted = null) => Request(
        member, path, posted,
        async response => response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync<T>() : default);

    private async Task<T?> Request<T>(int member, string path, object? posted, Func<HttpResponseMessage, Task<T>> read)
    {
        var address = new Uri($"http://127.0.0.1:{_ports[member].Http}/{path}");
        try
        {
            using var response =
                await (posted is null ? _http.GetAsync(address) : _http.PostAsJsonAsync(address, posted));
            return await read(response);
        }
        catch (Exception down)
            when (down is HttpRequestException or TaskCanceledException or System.Net.Sockets.SocketException)
        {
            return default;
        }
    }

    private async Task Build()
    {
        await _folder.Pack("Raft.Actors");
        await _folder.Pack("Raft.Actors/AspNetCore");
        await _folder.Pack("Raft.Actors/Persistence");
        var samples = Path.Combine(Repository.Root, "Raft.Actors", "samples");
        foreach (var file in Directory.GetFiles($"{samples}/Accounts").Concat(Directory.GetFiles($"{samples}/Shared")))
            File.Copy(file, Path.Combine(_folder.Path, Path.GetFileName(file)));
        await _folder.Dotnet("build", "-o", "app", "-v", "q", $"-p:RestorePackagesPath={_folder.Path}/obj/packages");
    }

    private void Start(int member) => Start(member, seeds: Voters);

    private void Start(int member, int seeds) => _processes[member] = HostProcess.StartFile(
        "dotnet",
        [
            $"{_folder.Path}/app/Accounts.dll", $"--contentRoot={_folder.Path}/app", $"--port={_ports[member].Akka}",
            $"--urls=http://127.0.0.1:{_ports[member].Http}", "--host=127.0.0.1", "--environment=Production",
            $"--seeds={string.Join(',', _ports[..seeds].Select(port => $"127.0.0.1:{port.Akka}"))}",
            "--operatorToken=my-token", "--raft:snapshot:everyEntries=300", "--raft:autopilot:bootstrapExpect=3",
            "--raft:founders=all",
            .. member < Voters ? [$"--raft:dataFolder={_folder.Path}/data/{member}"] : Array.Empty<string>(),
        ]);

    private sealed record Balance(long Number, long Sum);

    private sealed record Audit(long Deposits, long Sum);

    private sealed record Receipt(string Account, long Number, string Reference, bool IsRepeated);

    private sealed record Line(long Offset, string Account, long Number, string Reference);

    private sealed record Group(string? Leader, Raft.AspNetCore.PeerBody[] Peers);
}
