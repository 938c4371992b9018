using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>
/// Writes through every node that takes itself for a leader. It checks that acknowledged writes survive, that at most
/// one history of a shard acknowledges, and that every running host reports a shard that does not.
/// </summary>
internal sealed class PlacedWrites(PlacedWorld world)
{
    private const int Key = 1;

    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(10);

    private readonly Shard[] _shards = [.. world.Sites.Select(site => new Shard(site.Writes.Root))];
    private long _number;
    private bool _hasStopped;

    public void Start() => world.After(world.UpTo(800), () =>
    {
        if (_hasStopped)
            return;
        foreach (var (shard, site) in world.Sites.Index())
        {
            foreach (var server in site.Servers.Where(one => one.Node.Role?.Kind == NodeRole.Leader))
                Send(shard, server, _number += 6);      // see RegisterMachine.LevelOf
            CheckIsReported(shard);
        }

        Start();
    });

    /// <summary>The number of the last write that was sent.</summary>
    public long Last => _number;

    public void Stop() => _hasStopped = true;

    /// <summary>The last acknowledged write of a shard.</summary>
    public Write LatestOf(int shard) => _shards[shard].Latest;

    /// <summary>The operator has agreed to lose writes, so one other history may take over.</summary>
    public void MayBeReplaced(int shard) => _shards[shard].MayBeReplaced = true;

    /// <summary>Whether no other history has taken over since <see cref="MayBeReplaced"/>.</summary>
    public bool AwaitsReplacement(int shard) => _shards[shard].MayBeReplaced;

    /// <summary>The leader of the history that acknowledges writes, or null.</summary>
    public Server? LeaderOf(int shard) => world.Sites[shard].Servers
        .Where(one => one.Node.Role?.Kind == NodeRole.Leader && one.Node.Replica.History.Name == _shards[shard].History)
        .MaxBy(one => one.Ledger.Term);

    /// <summary>A host erases a replica. No committed configuration may count on that disk any more.</summary>
    public void Discards(int shard, Server server)
    {
        var disk = server.Node.Disk.ReadLedger().Bootstrap?.Incarnation;
        if (LeaderOf(shard) is { Ledger: var ledger } leader
            && ledger.Log.TermAt(leader.Node.Replica.CommitIndex) == ledger.Term
            && ledger.ConfigurationAt(leader.Node.Replica.CommitIndex) is var members
            && members.Members.GetValueOrDefault(server.Id)?.Incarnation == disk && members.IsVoter(server.Id)
            && leader.State.Includes(_shards[shard].Latest))
            throw new CheckFailed($"{server.Id} erases shard {shard + 1}, but is in {members}");
    }

    private void Send(int shard, Server server, long number) => server.Node.Ask(
        new ClientCall(1, new ClientCommand(new RegisterCommand(number, number, Key, number).ToBytes()), 0, true),
        answer =>
        {
            if (answer is CommandAnswer.Committed)
                Acknowledged(shard, server, world.Sites[shard].Writes[number]);
        });

    private void Acknowledged(int index, Server server, Write write)
    {
        var (shard, history) = (_shards[index], server.Node.Replica.History.Name);
        if (history != shard.History)
        {
            if ((shard.History != 0 && !shard.MayBeReplaced) || !shard.Histories.Add(history))
                throw new CheckFailed($"two histories of shard {index + 1}: {server.Id} acknowledges {write}");
            (shard.History, shard.Latest, shard.MayBeReplaced) = (history, write, false);
        }

        shard.Latest = write.Later(shard.Latest)
            ?? throw new CheckFailed($"{server.Id} acknowledges {write} in shard {index + 1} without {shard.Latest}");
        shard.AcknowledgedAt = world.Now;
    }

    private void CheckIsReported(int shard)
    {
        if (world.Now - _shards[shard].AcknowledgedAt <= LongestSilence)
            return;
        foreach (var host in world.Running.Where(one => world.Now - one.RunsSince > LongestSilence))
        {
            var (round, server) = (host.Latest!, host.Replicas[shard].Server);
            var isShown = round.Symptoms[shard].Length > 0
                || (!round.Locations[shard].IsElsewhere && (!server.IsRunning || !server.Status.Serving.IsReady));
            // A new leader's first write may be on its way.
            if (!isShown && LeaderOf(shard) is null && !world.Sites[shard].Servers.Any(IsNewLeader))
                throw new CheckFailed($"shard {shard + 1} refuses writes, and {host.Id} reports no problem");
            if (round.Locations[shard] is { IsSetFounded: false } && round.Report.Heard.Count > 0
                && round.View.Hosts.Any(other => other.Report?.Entries.Count > 0))
                throw new CheckFailed($"{host.Id} takes shard {shard + 1} for new");
        }

        static bool IsNewLeader(Server server) =>
            server.Node.Role?.Kind == NodeRole.Leader && server.Ledger.Configuration.AwaitedVoters == 0;
    }

    private sealed class Shard(Write root)
    {
        public long History { get; set; }

        public HashSet<long> Histories { get; } = [];

        public Write Latest { get; set; } = root;

        public bool MayBeReplaced { get; set; }

        public TimeSpan? AcknowledgedAt { get; set; }
    }
}
