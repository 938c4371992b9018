using Raft.Actors.Autopilot;
using Raft.Actors.Offline;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Groups.Shards.Placement;
using static Raft.Specs.Pure.Groups.Shards.Placement.SetSketch;

namespace Raft.Specs.Pure.Groups.Shards.Restore;

/// <summary>The real driver restores a placed shard of b, c and d through a. The host e has no replica.</summary>
public sealed class PlacedRestoreSpecs
{
    private readonly Hosts _hosts = new();

    [Fact]
    public async Task All_hosts_are_asked_the_holders_are_emptied_and_the_shard_begins_on_one()
    {
        var folders = await Restore();

        Assert.Equal("Check abcde, Stop abcd, SetAside abcd, Restore a, Start abcd, Finish abcd", _hosts.Steps);
        Assert.Equal("bcd", string.Concat(folders.Keys));
        Assert.Equal(3, _hosts.Restored!.Members.AwaitedVoters);
        Assert.Equal(_hosts.JoinedAt, _hosts.Now);
    }

    [Fact]
    public async Task A_silent_host_must_be_named_and_is_given_up_before_anything_stops()
    {
        _hosts.Silence('d');
        Assert.Contains("--without d", (await Assert.ThrowsAsync<InvalidDataException>(() => Restore())).Message);

        await Restore(without: "d");

        Assert.EndsWith("GiveUp d, Stop abc, SetAside abc, Restore a, Start abc, Finish abc", _hosts.Steps);
    }

    [Fact]
    public async Task Nothing_stops_if_a_host_cannot_be_given_up()
    {
        _hosts.Silence('d');
        _hosts.Refusal = "d runs, but does not report.";

        var failure = await Assert.ThrowsAsync<IOException>(() => Restore(without: "d"));

        Assert.Contains(_hosts.Refusal, failure.Message);
        Assert.Equal("Check abce, GiveUp d", _hosts.Steps);
    }

    [Fact]
    public async Task A_host_that_runs_is_not_given_up()
    {
        await Assert.ThrowsAsync<InvalidDataException>(() => Restore(without: "d"));

        Assert.Equal("Check abcde", _hosts.Steps);
    }

    [Theory]
    [InlineData(null, "has no majority yet")]
    [InlineData("this node has stopped", "but this node has stopped")]
    public async Task Reports_of_the_old_history_do_not_complete_a_restore(string? ended, string expected)
    {
        (_hosts.JoinedAt, _hosts.EndedBecause) = (TimeSpan.MaxValue, ended);

        Assert.Contains(expected, (await Assert.ThrowsAsync<IOException>(() => Restore())).Message);
        Assert.EndsWith("Start abcd", _hosts.Steps);
    }

    private async Task<Dictionary<NodeId, string>> Restore(string without = "")
    {
        var disk = new NodeBootstrapped("c", Id('a'), 1, ClusterConfiguration.Empty);
        var backup = new LedgerSnapshot(disk, 1, null, new(5, 1, 0, MembersOf("bcd"), 0, 0), [], default);
        var driver = new ShardRestoreDriver(
            new("bank", 0, 1), backup with { Shards = 1 }, disk, [.. without.Select(Id)], again: false, _hosts);
        return await driver.Run(await driver.Plan(), TimeSpan.FromMinutes(1));
    }

    /// <summary>Hosts that obey at once. Time passes only while the driver waits.</summary>
    private sealed class Hosts : IShardRestoreEffects
    {
        private readonly SetSketch _set = new("abcde", "bcd");
        private readonly List<(string Step, NodeId Host)> _done = [];

        /// <summary>What has happened in which order, each step with its hosts.</summary>
        public string Steps => string.Concat(_done.Select(
            (one, at) => at > 0 && _done[at - 1].Step == one.Step ? $"{one.Host}" : $", {one.Step} {one.Host}"))[2..];

        /// <summary>When the restored history gets into the record.</summary>
        public TimeSpan JoinedAt { get; set; } = TimeSpan.FromSeconds(30);

        public string? Refusal { get; set; }

        public RestorePlan? Restored { get; private set; }

        public TimeSpan Now { get; private set; }

        public DateTimeOffset UtcNow => PositionBase.FirstDay.AddDays(400) + Now;

        public ExpectedVoters? Autopilot => new(3, 3, Founder: null) { IsPlaced = true };

        public SetView? Placed => _set.View;

        public string? EndedBecause { get; set; }

        public void Silence(char host) => _set.Host(host, view => view with { Report = null });

        public bool IsHere(string address) => throw new NotSupportedException("placement knows the addresses");

        public void Warn(string sentence) => Assert.Fail(sentence);

        public Task Delay(TimeSpan time)
        {
            if ((Now += time) >= JoinedAt)
                _set.Entries[0] = _set.Entries[0] with { Rank = Restored!.Snapshot.Bootstrap.FirstPosition + 2 };
            return Task.CompletedTask;
        }

        public async Task<ShardReport?> Send(Member host, ReplicaRequest order, TimeSpan limit) => await Serve(order);

        public async Task<ShardReport> Serve(ReplicaRequest order, Func<Task>? first = null)
        {
            await (first?.Invoke() ?? Task.CompletedTask);
            _done.Add(($"{order.Step}", order.To));
            return _set.Entries[0].Members is var members && members.IsMember(order.To)
                ? new("", members, LastIndex: 9, Folder: "set-aside") { Current = MembersOf("abcde") }
                : new("", ClusterConfiguration.Empty);
        }

        public Task<string?> GiveUp(NodeId host, TimeSpan limit)
        {
            _done.Add((nameof(GiveUp), host));
            return Task.FromResult(Refusal);
        }

        public Task Restore(RestorePlan plan)
        {
            Restored = plan;
            _done.Add((nameof(Restore), Assert.Single(plan.Members.Members).Node));
            return Task.CompletedTask;
        }

        public Task<bool> Change(Func<ClusterConfiguration, ChangeMembership?> change, TimeSpan limit) =>
            throw new NotSupportedException("placement adds the members");
    }
}
