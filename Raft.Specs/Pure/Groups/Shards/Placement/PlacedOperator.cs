using Raft.Actors;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>The commands of an operator for a simulated placed set. They run the product's own steps.</summary>
internal sealed class PlacedOperator(PlacedWorld world, PlacedChecks checks)
{
    private const int MostRounds = 40;

    private DateTimeOffset Now => PositionBase.FirstDay + world.Now;

    /// <summary>A running host that has heard the others.</summary>
    private PlacedProcess AnyHost()
    {
        world.Await("a host", () => Informed().Any() ? null : "none has heard all others");
        return world.Pick(Informed());

        IEnumerable<PlacedProcess> Informed() => world.Running.Where(
            host => world.Running.All(other => host.Latest?.View.Find(other.Id) is { IsLive: true }));
    }

    /// <summary>Founds the set. The order is repeated for what a crash has left, as its refusal advises.</summary>
    public void Found()
    {
        for (var tries = 0; Unfounded() is [_, ..] missing; tries++)
        {
            if (tries == 30)
                throw new CheckFailed($"termination: no order founds {string.Join(", ", missing)}");
            if (Bootstrap(missing.Count == world.Sites.Count ? [] : missing) is not null)
                world.Run(Site.Ms(1000));
        }

        List<string> Unfounded() =>
        [
            .. checks.Shards.Where(shard => !world.Hosts.Any(host => host.Replicas[shard].HasData))
                .Select(shard => $"bank-{shard + 1}"),
        ];
    }

    /// <summary><c>raft bootstrap</c>. Returns its refusal, or why it has not finished; or null.</summary>
    public string? Bootstrap(params IReadOnlyCollection<string> only)
    {
        var set = AnyHost().Latest!.View;
        var groups = set.Shards.Select(shard => KnownGroup.Of(set, shard)).ToList();
        world.Say($"raft bootstrap {string.Join(',', only)}");
        var order = new BootstrapRequest(groups, only, isDryRun: false);
        foreach (var round in order.Rounds().Take(MostRounds))
        {
            foreach (var (node, request) in round.Requests)
                Ask(world[node.Name!.Value], groups.FindIndex(one => one.Name == node.Group), request, round, node);
            world.Run(Site.Ms(100));
        }

        world.Say($"the order ends: {order.Refusal ?? (order.Result is null ? "unfinished" : "done")}");
        return order.Refusal ?? (order.Result is null ? "unfinished" : null);
    }

    /// <summary><c>raft remove</c> or <c>raft add</c>, repeated until every running host has stored it.</summary>
    /// <returns>The refusal, or null.</returns>
    public string? SetRemoved(PlacedProcess host, bool isRemoved)
    {
        world.Say($"raft {(isRemoved ? "remove" : "add")} {host.Id}");
        string? refusal = null;
        world.Await("its silence", () => host.IsUp || world.Running.All(
            one => one.Latest?.View.Find(host.Id)?.IsLive != true) ? null : "its last report still counts");
        world.Await($"the change of {host.Id}", () =>
        {
            if (world.Running.All(one => one.Latest?.View.Find(host.Id)?.IsRemoved == isRemoved))
                return null;
            refusal = AnyHost().SetRemoved(host.Id, isRemoved);
            return refusal is null ? "it has not reached all hosts" : null;
        });
        _ = isRemoved && refusal is null ? checks.Removed.Add(host) : checks.Removed.Remove(host);
        return refusal;
    }

    /// <summary>A backup of a shard, from its leader.</summary>
    public byte[] Backup(int shard)
    {
        (byte[] File, Write Last)? taken = null;
        world.Await("a backup", () => world.Writes.LeaderOf(shard) is { } leader
            && (taken = new Runbook(world.Sites[shard]).TakeBackup(leader)) is not null ? null : "no leader gives one");
        return taken!.Value.File;
    }

    /// <summary><c>raft restore</c> of one shard, on a stopped host.</summary>
    public void Restore(PlacedProcess host, int shard, byte[] file, bool servesAlone = false)
    {
        world.Say($"raft restore of shard {shard + 1} on {host.Id}");
        var server = host.Replicas[shard].Server;
        host.Replicas[shard].Wipe();
        using var backup = Actors.Client.Backup.Open(new MemoryStream(file));
        new Runbook(world.Sites[shard])
            .Restore(server, backup, servesAlone ? new([server.Member]) : Alone(server), Now);
    }

    /// <summary><c>raft recover</c> of one shard, on a stopped host.</summary>
    public void Recover(PlacedProcess host, int shard)
    {
        world.Say($"raft recover of shard {shard + 1} on {host.Id}");
        var server = host.Replicas[shard].Server;
        var disk = server.Node.Disk;
        disk.Write(RecoveryEvents.Of(disk.ReadLedger(), host.Id, Alone(server), "", Now, world.Random.NextInt64()));
    }

    /// <summary>Sets a replica aside that is no member of the shard's history.</summary>
    public void SetAside(PlacedProcess host, int shard)
    {
        world.Say($"the replica of shard {shard + 1} on {host.Id} is set aside");
        host.Shutdown();
        host.Replicas[shard].Wipe();
        host.Boot();
    }

    private static NewMembers Alone(Server server) => new([server.Member], PlacedWorld.Replicas);

    private void Ask(PlacedProcess host, int shard, IClientRequest request, FoundingRound round, KnownNode node)
    {
        if (!host.IsUp)
            return;
        var server = host.Replicas[shard].Server;
        server.HasOrder |= request is AllowFounding;
        if (request is ListData)
            round.Answers[node] = new HostData(
                [], [.. checks.Shards.Where(one => host.Replicas[one].HasData).Select(one => $"bank-{one + 1}")]);
        else
            server.Node.Ask(new ClientCall(1, request, 0), answer => round.Answers[node] = answer);
    }
}
