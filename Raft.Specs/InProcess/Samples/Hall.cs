using Raft.Actors.Machines;

namespace Shop.Seats;

public enum Stage { Held, Paying, Sold }
public sealed record Seat(string Buyer, decimal Price, Stage Stage);
[RaftType("hold")] public sealed record Hold(string Seat, string Buyer, decimal Price) : IRaftCommand;
[RaftType("buy")] public sealed record Buy(string Seat, string Buyer) : IRaftCommand;
[RaftType("expire")] public sealed record Expire(string Seat) : IRaftCommand;
[RaftType("paid")] public sealed record Paid(string Seat) : IRaftCommand;
[RaftType("charge")] public sealed record Charge(string Seat, string Buyer, decimal Price) : IRaftEffect;
[RaftType("seats")] public sealed record AllSeats : IRaftQuery<RaftMap<string, Seat>>;

public sealed class Hall : RaftMachine<RaftMap<string, Seat>>
{
    public Hall(IPayments payments) : base([])
    {
        Command((Hold hold) =>
        {
            if (State.ContainsKey(hold.Seat))
                throw new CommandFailedException($"{hold.Seat} is taken");
            State = State.SetItem(hold.Seat, new(hold.Buyer, hold.Price, Stage.Held));
            StartTimer(hold.Seat, TimeSpan.FromSeconds(20), new Expire(hold.Seat));
        });
        Command((Buy buy) =>
        {
            if (State.GetValueOrDefault(buy.Seat) is not { Stage: Stage.Held } seat || seat.Buyer != buy.Buyer)
                throw new CommandFailedException($"{buy.Buyer} does not hold {buy.Seat}");
            State = State.SetItem(buy.Seat, seat with { Stage = Stage.Paying });
            CancelTimer(buy.Seat);
            Emit(new Charge(buy.Seat, seat.Buyer, seat.Price));
        });
        Effect(async (Charge charge, RaftEffectRun run) =>
        {
            await payments.Charge(run.Id, charge.Buyer, charge.Price, run.Cancel);
            return new Paid(charge.Seat);
        });
        Command((Paid paid) => State = State.SetItem(paid.Seat, State[paid.Seat] with { Stage = Stage.Sold }));
        Command((Expire expire) => State = State.Remove(expire.Seat));
        Query((AllSeats _) => State);
    }
}

public interface IPayments
{
    Task Charge(string idempotencyKey, string buyer, decimal price, CancellationToken cancel);
}
