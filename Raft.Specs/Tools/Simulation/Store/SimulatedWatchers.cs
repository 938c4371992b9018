using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Host.Store.Watches;
using Raft.Testing.Simulation;

namespace Raft.Specs.Tools.Simulation.Store;

/// <summary>
/// Clients of the watch engines of all nodes. They read at random times, and continue on other nodes, which may be
/// behind or may restore a snapshot. Each must get exactly its part of the changes of the reference.
/// </summary>
/// <param name="seed">Chooses the steps of the clients.</param>
/// <param name="coverage">Counts what has happened.</param>
internal sealed class SimulatedWatchers(int seed, StoreCoverage coverage)
{
    private readonly Random _random = new(seed);
    private readonly List<ItemChange> _all = [];
    private readonly Client[] _clients =
    [
        new(new WatchFilter(KeyRange.All) { WithPrevious = true }), new(new WatchFilter(KeyRange.All)),
        new(new WatchFilter(KeyRange.Of("a")) { WithPrevious = true }),
        new(new WatchFilter(KeyRange.Prefix("b")) { Puts = false }),
        new(new WatchFilter(KeyRange.Prefix("b")) { Deletes = false }),
    ];

    /// <summary>Records the changes of the command that the reference has just applied.</summary>
    public void Record(KeyValueMachine reference, long index) =>
        _all.AddRange(reference.ReadChanges(index - 1, int.MaxValue).Changes);

    /// <summary>A node has applied a command or restored a state. Some clients move to it, and some read.</summary>
    public void Step(WatchEngine engine)
    {
        foreach (var client in _clients)
        {
            if (client.Engine is null || _random.Next(60) == 0)
                Move(client, engine);
            while (client.Engine == engine && _random.Next(3) == 0)
                Read(client);
        }
    }

    /// <summary>A node has crashed.</summary>
    public void Disconnect(WatchEngine engine)
    {
        foreach (var client in _clients.Where(client => client.Engine == engine))
            client.Engine = null;
    }

    /// <summary>Each client of a node that reads all responses reaches the revision of that node.</summary>
    public void Finish(WatchEngine engine, long revision)
    {
        foreach (var client in _clients.Where(client => client.Engine == engine))
        {
            for (var left = (2 * _all.Count) + 20; client.Watch.Group.Due.Count > 0; left--)
            {
                Check(left > 0, client, "is served without an end");
                Read(client);
            }

            Read(client);
            Check(client.After >= revision, client, $"does not reach revision {revision}");
        }
    }

    private void Move(Client client, WatchEngine engine)
    {
        if (client.After > engine.Revision)
            coverage.Count("a watch on a node that is behind");
        client.Engine?.Close(client.Watch.Group);
        (client.Engine, client.Watch) = (engine, engine.Add(engine.Open(() => { })!, 0, client.Filter, client.After)!);
    }

    private void Read(Client client)
    {
        var (engine, wasBehind) = (client.Engine!, client.Watch.IsBehind);
        var news = engine.Next(client.Watch.Group, _ => _random.Next(10) > 0);
        if (news is { Compacted: > 0 })
        {
            Check(wasBehind && news.Compacted > client.After + 1, client, $"ends as compacted at {news.Compacted}");
            coverage.Count("a compacted watch");
            client.After = news.Compacted - 1;
            Move(client, engine);
        }
        else if (news is not null)
        {
            coverage.Count(wasBehind ? "events from the history" : "events that were held");
            Receive(client, news.Changes, news.UpTo);
        }
        else if (engine.HasProgress(client.Watch))
        {
            Receive(client, [], engine.Revision);
        }
    }

    private void Receive(Client client, IReadOnlyList<ItemChange> changes, long upTo)
    {
        Check(upTo >= client.After, client, $"goes back to {upTo}");
        var expected = _all.Where(change => change.At.Index > client.After && change.At.Index <= upTo)
            .Where(client.Filter.Wants).Select(client.Show).ToList();
        Check(
            expected.SequenceEqual(changes.Select(client.Show)), client,
            $"gets [{string.Join(", ", changes.Select(client.Show))}] up to {upTo}, "
            + $"and not [{string.Join(", ", expected)}]");
        client.After = upTo;
    }

    private static void Check(bool holds, Client client, string problem)
    {
        if (!holds)
            throw new CheckFailed($"a watch that has all changes up to {client.After} {problem}");
    }

    private sealed class Client(WatchFilter filter)
    {
        public WatchFilter Filter => filter;

        /// <summary>It has all changes up to this revision.</summary>
        public long After { get; set; } = 1;

        /// <summary>The engine of its node, or null while it has no connection.</summary>
        public WatchEngine? Engine { get; set; }

        public Watcher Watch { get; set; } = null!;

        public string Show(ItemChange change) => $"{change.At.Index} {Convert.ToHexString(change.Either.Key)} "
            + $"{(filter.WithPrevious ? change.Before?.Hash() : null):x}>{change.After?.Hash():x}";
    }
}
