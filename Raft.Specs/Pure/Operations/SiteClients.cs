using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Operations;

/// <summary>
/// Writes and reads through all running nodes, also through stray ones. The answers of all nodes that claim the same
/// history must be linearizable: each includes all that was answered before its call. Positions must ascend, also from
/// one history to the next. Some calls name the rights that their node has, and must not succeed with older ones.
/// </summary>
internal sealed class SiteClients(Site site)
{
    private readonly Dictionary<long, Write> _answered = [];
    private readonly Random _random = new(site.Random.Next());
    private long _writes;

    /// <summary>Whether some writes need the latest feature level.</summary>
    public bool UseNewCommands { get; set; }

    public void Start() => site.Cluster.After(Site.Ms(_random.Next(30)), () =>
    {
        if (site.Servers[_random.Next(site.Servers.Count)] is { IsRunning: true } server)
            Call(server);
        Start();
    });

    private void Call(Server server)
    {
        // Without an identity, only the operator knows the history.
        var (isKept, kept) = (!server.IsStray, site.Promised);
        var history = server.Ledger.History is null ? 0 : server.Node.Replica.History.Name;
        var floor = history == 0 ? site.Writes.Root : _answered.GetValueOrDefault(history, site.Writes.Root);
        var (key, epoch) = (_random.Next(WriteTree.Keys), server.Ledger.Epoch);
        var number = (++_writes * 6) + (UseNewCommands ? _random.Next(6) : 0);      // see RegisterMachine.LevelOf
        IClientRequest request = _random.Next(3) == 0
            ? new ClientRead(new[] { (byte)key }, ReadConsistency.Linearizable)
            : new ClientCommand(new RegisterCommand(number, number, key, number)
                .ToBytes((site.Cluster.User?.Command(_random) ?? default).Span));
        var (position, rights) = (site.LastPosition, _random.Next(4) == 0 ? server.Node.Machine.Rights : 0);
        server.Node.Ask(new ClientCall(1, request, 0) { Rights = rights }, answer =>
        {
            if (answer is not (CommandAnswer.Committed or ReadAnswer.Value))
                return;
            var seen = answer is ReadAnswer.Value value ? Read(key, value) : site.Writes[number];
            if (history != 0)
                _answered[history] = Follow(floor, seen, _answered.GetValueOrDefault(history, floor), server);
            if (rights != 0 && rights <= floor.Registers[0].Version)
                throw new CheckFailed($"{server.Id} has served a client with rights that {floor} had replaced");
            if (!isKept || server.IsStray || epoch is null || epoch != server.Ledger.Epoch)
                return;
            site.Promised = Follow(kept, seen, site.Promised, server);
            if (answer is CommandAnswer.Committed { Index: var given })
                site.LastPosition = given > position ? Math.Max(given, site.LastPosition)
                    : throw new CheckFailed($"{server.Id} gives {seen} the position {given}, after {position}");
        });
    }

    private Write Read(int key, ReadAnswer.Value value)
    {
        var server = site.Servers.Single(one => one.IsAnswering(value));        // a node that is behind forwards reads
        if (server.IsOutvoted && Server.HasWrongValue(server.Node.Machine))
            throw new CheckFailed($"{server.Id} was outvoted, and serves its wrong state again");
        return RegisterMachine.ReadAnswer(value.Result.Span) == server.State.Registers[key]
            ? server.State
            : throw new CheckFailed($"{server.Id} returns a value that is not in its state");
    }

    private static Write Follow(Write floor, Write seen, Write latest, Server server) =>
        (seen.Includes(floor) ? seen.Later(latest) : null) ?? throw new CheckFailed(
            $"not linearizable: {server.Id} answers with {seen}, which lacks the acknowledged {floor} or {latest}");
}
