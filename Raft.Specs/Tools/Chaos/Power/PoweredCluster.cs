using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>A state after a power failure, or a command with a failing disk, has broken a promise.</summary>
internal sealed class BrokenPromiseException(string problem) : Exception(problem);

/// <summary>The nodes of a scenario, in this process. All their disks are folders below one root.</summary>
internal sealed partial class PoweredCluster(
    Bench bench, int count, Func<NodePlace, PoweredNode> start, string[] settings) : IAsyncDisposable
{
    /// <summary>Each writes its own keys.</summary>
    public static readonly string[] Writers = ["a", "b", "c"];

    private const string Probe = "a-probe";
    private const int KeysOfWriter = 12;

    // Long enough for a busy machine.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly int[] _ports = [.. Enumerable.Range(0, count).Select(_ => FreePort.Next())];
    private readonly SortedDictionary<int, PoweredNode> _running = [];
    private int _version;

    public int[] All { get; } = [.. Enumerable.Range(1, count)];

    /// <summary>Whether the scenario has damaged a file. Then a node may say so, and may need all others.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>Whether it begins with the writes of a backup, which only its first node has.</summary>
    public bool IsRestored { get; set; }

    /// <summary>The options of a command for the running nodes of a store.</summary>
    public string[] Urls =>
        ["--timeout", "60s", "--nodes", string.Join(',', _running.Values.Cast<StoreNode>().Select(node => node.Url))];

    /// <summary>The lines of the running nodes.</summary>
    public IEnumerable<string> Lines => _running.Values.SelectMany(node => node.Lines);

    public static string WriterOf(string key) => key.Split('-')[0];

    public NodePlace PlaceOf(int node) => new(node, Path.Combine(bench.Root, $"disk-{node}"), _ports, settings);

    /// <summary>Starts nodes, by default all, and waits until they have a leader.</summary>
    public async Task Start(params int[] nodes)
    {
        foreach (var node in nodes.Length > 0 ? nodes : All)
            _running.Add(node, start(PlaceOf(node)));
        await Until("a write succeeds", () => _running.Values.First().Write(Probe, "0"));
    }

    /// <summary>Stops nodes, by default all.</summary>
    public Task Stop(params int[] nodes) => Task.WhenAll((nodes.Length > 0 ? nodes : [.. _running.Keys]).Select(
        async number =>
        {
            _running.Remove(number, out var node);
            await node!.DisposeAsync();
            var place = PlaceOf(number);
            await Wait.Until(
                $"{place.Disk} is at rest", () => place.IsAtRest, () => string.Join('\n', place.OpenFiles), Limit);
        }));

    /// <summary>Writes values of random sizes, of which 0 is a deletion. It ends early if a node stops.</summary>
    public Task Load(int writes, params int[] sizes) => Task.WhenAll(Writers.Select(async writer =>
    {
        var (random, nodes) = (bench.NewRandom(), _running.Values.ToArray());
        for (var left = writes / Writers.Length; left > 0 && !nodes.Any(node => node.HasStopped); left--)
        {
            var (key, size) = ($"{writer}-{random.Next(KeysOfWriter)}", sizes[random.Next(sizes.Length)]);
            var value = size == 0 ? null : $"{Interlocked.Increment(ref _version)}.{random.GetHexString(size)}";
            var acknowledge = bench.Writes.Send(key, value, bench.Position);
            if (await nodes[random.Next(nodes.Length)].Write(key, value))
                acknowledge(bench.Position);
        }
    }));

    /// <summary>Waits until each running node has every write up to a position.</summary>
    public async Task ExpectWrites(int position)
    {
        foreach (var (number, node) in _running)
        {
            Dictionary<string, string>? found = null;
            await Until($"node-{number} responds to a read", async () => (found = await node.Read()) is not null);
            found!.Remove(Probe);
            if (bench.Writes.WrongIn(found, position) is [var key, ..] wrong)
                throw new BrokenPromiseException($"node-{number} has lost writes to {wrong.Count} keys, such as {key}");
        }
    }

    /// <summary>
    /// Starts the cluster after a power failure. A random majority goes first, so that no third copy hides a loss.
    /// </summary>
    public async Task Check(int position)
    {
        try
        {
            // The first leader may need all nodes.
            var isFounded = bench.Writes.Acknowledgements.Count(at => at <= position) > Writers.Length;
            int[] late = count > 1 && isFounded && !IsDamaged && !IsRestored
                ? [bench.NewRandom().Next(count) + 1]
                : [];
            foreach (var wave in new[] { [.. All.Except(late)], late }.Where(wave => wave.Length > 0))
            {
                await Start(wave);
                await ExpectWrites(position);
            }

            if (!IsDamaged && Lines.FirstOrDefault(line => Complaint().IsMatch(line)) is { } complaint)
                throw new BrokenPromiseException($"a sound disk is blamed: {complaint}");
        }
        finally
        {
            await Stop();
        }
    }

    public async ValueTask DisposeAsync() => await Stop();

    private async Task Until(string what, Func<Task<bool>> holds)
    {
        try
        {
            await Wait.Until(what, HoldsWhileAllRun, LastLines, Limit);
        }
        catch (TimeoutException stalled)
        {
            throw new BrokenPromiseException(stalled.Message);
        }

        Task<bool> HoldsWhileAllRun() => _running.FirstOrDefault(node => node.Value.HasStopped) is (var n, { } ended)
            ? throw new BrokenPromiseException($"node-{n} has stopped: {ended.Lines.LastOrDefault()}")
            : holds();

        string LastLines() => string.Join('\n', _running.Values.SelectMany(node => node.Lines.TakeLast(5)));
    }

    [GeneratedRegex("damaged|corrupt|diverged|has lost|Check the disk")]
    private static partial Regex Complaint();
}
