using Raft.Actors.Protocol;
using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Groups.Shards.Restore;

/// <summary>
/// Writes through every node that takes itself for a leader, and checks that at most one history acknowledges: once a
/// backup is on a disk, only writes that follow this backup and each other may succeed.
/// </summary>
internal sealed class ShardWrites(Site site)
{
    private const int Key = 1;

    private Write _base = site.Writes.Root;
    private long _number;
    private long _lastBeforeRestore;

    /// <summary>The last acknowledged write, or the last one of a backup that was restored since.</summary>
    public Write Latest { get; private set; } = site.Writes.Root;

    /// <summary>Whether an operator has agreed to lose writes from after a restore.</summary>
    public bool MayGoBackAgain { get; set; }

    public void Start() => site.Cluster.After(Site.Ms(site.Random.Next(300)), () =>
    {
        foreach (var server in site.Servers.Where(one => one.Node.Role?.Kind == NodeRole.Leader))
            Send(server, _number += 6);         // see RegisterMachine.LevelOf
        Start();
    });

    /// <summary>A disk has got a backup that ends with this write.</summary>
    public void GoesBackTo(Write last)
    {
        Latest = _base = last;
        _lastBeforeRestore = _number;
    }

    /// <summary>A host deletes its replica.</summary>
    public void Discards(Server server)
    {
        if (!MayGoBackAgain && _lastBeforeRestore > 0 && !IsFromBeforeRestore(server.Reached))
            throw new CheckFailed($"{server.Id} discards {server.Reached} from after a restore, without --again");
    }

    private bool IsFromBeforeRestore(Write write) => write.Registers[Key].Value <= _lastBeforeRestore;

    private void Send(Server server, long number) => server.Node.Ask(
        new ClientCall(1, new ClientCommand(new RegisterCommand(number, number, Key, number).ToBytes()), 0),
        answer =>
        {
            if (answer is CommandAnswer.Committed)
                Acknowledged(server, site.Writes[number]);
        });

    private void Acknowledged(Server server, Write write)
    {
        var origin = write;
        while (!IsFromBeforeRestore(origin))
            origin = origin.Parent!;
        if (origin != _base || write.Later(Latest) is not { } later)
            throw new CheckFailed($"two histories: {server.Id} acknowledges {write} beside the one of {Latest}");
        Latest = later;
    }
}
