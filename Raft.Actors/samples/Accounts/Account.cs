using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Accounts;

/// <summary>A deposit with the reference of a recent one is a repetition, and adds nothing.</summary>
public sealed record Deposit(string Reference, long Amount);

public sealed record GetBalance;

/// <summary>Stops an account after its open deposits. Sharding's default, PoisonPill, would drop them.</summary>
public sealed record Close;

public sealed record Deposited(string Reference, long Amount);

/// <summary>The sum of an account after its event with a number.</summary>
public sealed record Balance(long Number, long Sum);

public sealed record AccountSnapshot(long Sum, string[] References);

/// <summary>An ordinary persistent actor. It knows nothing of Raft.</summary>
public sealed class Account : ReceivePersistentActor
{
    private const int SnapshotEvery = 20, KeptReferences = 100;

    private string[] _references = [];
    private long _sum;

    public Account(string id)
    {
        PersistenceId = $"account-{id}";
        Recover<SnapshotOffer>(offer => (_sum, _references) =
            offer.Snapshot as AccountSnapshot ?? new AccountSnapshot(((Balance)offer.Snapshot).Sum, []));
        Recover<Deposited>(Apply);
        Command<GetBalance>(_ => Sender.Tell(Now));
        Command<Deposit>(_ => Sender.Tell(Now), deposit => _references.Contains(deposit.Reference));
        Command<Deposit>(deposit => Persist(new Deposited(deposit.Reference, deposit.Amount), deposited =>
        {
            Apply(deposited);
            Sender.Tell(Now);
            if (LastSequenceNr % SnapshotEvery == 0)
                SaveSnapshot(new AccountSnapshot(_sum, _references));
        }));
        Command<Close>(_ => Context.Stop(Self));
        Command<SaveSnapshotSuccess>(saved => DeleteSnapshots(new(saved.Metadata.SequenceNr - 1)));
        Command<DeleteSnapshotsSuccess>(_ => { });
    }

    public override string PersistenceId { get; }

    private Balance Now => new(LastSequenceNr, _sum);

    private void Apply(Deposited deposited)
    {
        _sum += deposited.Amount;
        _references = [.. _references.TakeLast(KeptReferences - 1), deposited.Reference];
    }
}

/// <summary>Tags the events that the projection reads.</summary>
public sealed class DepositTagger : IWriteEventAdapter
{
    public const string Tag = "deposit";

    private static readonly string[] Tags = [Tag];

    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => new Tagged(evt, Tags);
}
