using Akka.Actor;
using Akka.Event;
using Raft.Actors.Client;

namespace Warehouse;

public sealed record SoldOut(string Sku);

/// <summary>Publishes on its node that a product is sold out, whichever node has sold the last item.</summary>
public sealed class StockWatcher : ReceiveActor
{
    public StockWatcher(IActorRef inventory)
    {
        inventory.Tell(new SubscribeToChanges(Self));
        Receive<ChangesMissed>(_ => { });       // it keeps no copy of the state, so it has nothing to read again
        Receive<CommandApplied>(applied =>
        {
            if (applied is { Command: Reserve reserve, Answer: Count { Value: 0 } })
                inventory.Tell(new StockOf(reserve.Sku));       // the command can be old: a node replays its log
        });
        Receive<TypedReadAnswer<Count>>(answer =>
        {
            if (answer is not { Request: StockOf query, Value.Value: 0 })
                return;
            Context.GetLogger().Info("{0} is sold out", query.Sku);
            Context.System.EventStream.Publish(new SoldOut(query.Sku));
        });
    }
}
