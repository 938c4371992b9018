using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Streams;
using Raft.Persistence;

namespace Accounts;

public sealed record GetAudit;

/// <summary>The number of all deposits, and their sum.</summary>
public sealed record Audit(long Deposits, long Sum);

/// <summary>A cluster singleton that adds up all deposits. Its lease lets only one member run it at a time.</summary>
public sealed class Auditor : ReceiveActor
{
    private Audit _audit = new(0, 0);

    public Auditor()
    {
        Receive<Deposited>(deposit => _audit = new(_audit.Deposits + 1, _audit.Sum + deposit.Amount));
        Receive<GetAudit>(_ => Sender.Tell(_audit));
    }

    // The stream ends with this actor, because it uses the actor's materializer.
    protected override void PreStart()
    {
        var self = Self;
        Context.System.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
            .EventsByTag(DepositTagger.Tag, Offset.NoOffset())
            .RunForeach(stored => self.Tell(stored.Event), Context.Materializer());
    }
}
