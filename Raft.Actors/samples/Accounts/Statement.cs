using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Raft.Persistence;

namespace Accounts;

public sealed record Line(long Offset, string Account, long Number, string Reference, long Amount)
{
    public static Line Of(EventEnvelope stored)
    {
        var (reference, amount) = (Deposited)stored.Event;
        return new Line(((Sequence)stored.Offset).Value, stored.PersistenceId, stored.SequenceNr, reference, amount);
    }
}

/// <summary>
/// A projection: the latest deposits of all accounts. Each process builds it in memory, from the first event.
/// One that writes to a database stores the offset with its rows, and continues after it.
/// </summary>
public sealed class Statement(ActorSystem system) : BackgroundService
{
    public const int MaxLines = 100_000;

    private readonly ConcurrentQueue<Line> _lines = [];

    public IEnumerable<Line> Lines => _lines;

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var deposits = system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
            .EventsByTag(DepositTagger.Tag, Offset.NoOffset());
        return deposits.Select(Line.Of).RunForeach(Add, system).WaitAsync(stoppingToken);
    }

    private void Add(Line line)
    {
        _lines.Enqueue(line);
        if (_lines.Count > MaxLines)
            _lines.TryDequeue(out _);
    }
}
