using System.Collections.Concurrent;
using Akka.Persistence;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.AspNetCore;

[RaftType("order")] public sealed record PlaceOrder(string Id, int Seats, bool Ships = false) : IRaftCommand;

[RaftType("orders")] public sealed record PlaceMany(int Count) : IRaftCommand;

[RaftType("remind")] public sealed record Remind(string Id) : IRaftCommand;

[RaftType("count")] public sealed record CountOrders : IRaftQuery<int>;

[RaftType("ship")] public sealed record ShipOrder(string Id) : IRaftEffect;

public sealed record Placed(int Seats, RaftList<string> Notes);

public sealed record Orders(string Shop, RaftMap<string, Placed> ById, RaftMap<int, int> Numbered);

/// <summary>What the effect calls. It fails until a spec opens it.</summary>
public sealed class Carrier
{
    public ConcurrentQueue<string> Shipped { get; } = new();

    public bool IsOpen { get; set; }

    /// <summary>Whether an attempt lasts until it is cancelled.</summary>
    public bool Hangs { get; set; }
}

/// <summary>A state machine with all that the dashboard shows.</summary>
public sealed class Shipping : RaftMachine<Orders>
{
    public Shipping(Carrier carrier)
        : base(new("box office", [], []))
    {
        Command((PlaceOrder order) =>
        {
            State = State with { ById = State.ById.SetItem(order.Id, new(order.Seats, ["paid"])) };
            if (!order.Ships)
                return;
            StartTimer($"remind {order.Id}", TimeSpan.FromHours(5), new Remind(order.Id));
            Emit(new ShipOrder(order.Id));
        });
        Command((PlaceMany many) =>
        {
            var items = Enumerable.Range(0, many.Count).Select(n => KeyValuePair.Create(n, -n));
            State = State with { Numbered = new(items) };
        });
        Command((Remind _) => { });
        Query((CountOrders _) => State.ById.Count);
        Effect((ShipOrder ship, RaftEffectRun run) =>
        {
            if (carrier.Hangs)
                return new TaskCompletionSource<IAnyRaftCommand?>().Task.WaitAsync(run.Cancel);
            if (!carrier.IsOpen)
                throw new HttpRequestException("It was not sent", new IOException("the carrier <b>is closed</b>"));
            carrier.Shipped.Enqueue(ship.Id);
            return Task.FromResult<IAnyRaftCommand?>(null);
        });
    }
}

/// <summary>Persists each array of texts, and saves any other message as its snapshot.</summary>
public sealed class Diary(string id) : UntypedPersistentActor
{
    private Akka.Actor.IActorRef? _asker;

    public override string PersistenceId => id;

    protected override void OnRecover(object message)
    {
    }

    protected override void OnCommand(object message)
    {
        _asker = message is SaveSnapshotSuccess ? _asker : Sender;
        if (message is string[] events)
        {
            PersistAll(events, _ => { });
            DeferAsync("", _ => _asker!.Tell(LastSequenceNr, Self));
        }
        else if (message is SaveSnapshotSuccess)
            _asker!.Tell(LastSequenceNr, Self);
        else
            SaveSnapshot(message);
    }
}
