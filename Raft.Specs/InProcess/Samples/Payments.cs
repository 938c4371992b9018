using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Machines;

// The code in retries.md and effects.md.
namespace Shop.Payments;

public enum Stage { Held, Paying, Sold, Declined, Expired, InDoubt }
public sealed record Booking(int Seats, Stage Stage);

[RaftType("book")] public sealed record Book(string Order, int Seats) : IRaftCommand<Stage>;
[RaftType("expire")] public sealed record Expire(string Order) : IRaftCommand;
[RaftType("pay")] public sealed record Pay(string Order, string CardToken, decimal Amount) : IRaftCommand<Stage>;
[RaftType("charge")] public sealed record Charge(string Order, string CardToken, decimal Amount) : IRaftEffect;
[RaftType("settle")] public sealed record Settle(string Order, Stage Result) : IRaftCommand;
[RaftType("stage")] public sealed record StageOf(string Order) : IRaftQuery<Stage?>;

public sealed class BoxOffice : RaftMachine<RaftMap<string, Booking>>
{
    public BoxOffice(IServiceScopeFactory scopes) : base([])
    {
        Command((Book book) =>
        {
            if (State.TryGetValue(book.Order, out var known))
                return known.Stage;
            if (book.Seats < 1 || book.Seats > Free)
                throw new CommandFailedException($"cannot book {book.Seats} of {Free} seats");
            State = State.SetItem(book.Order, new(book.Seats, Stage.Held));
            StartTimer(book.Order, TimeSpan.FromMinutes(1), new Expire(book.Order));
            return Stage.Held;
        });
        Command((Expire expire) => Move(expire.Order, from: [Stage.Held], Stage.Expired));
        Command((Pay pay) =>
        {
            var booking = State.GetValueOrDefault(pay.Order) ?? throw new CommandFailedException("no such order");
            if (booking.Stage != Stage.Held)
                return booking.Stage;
            Move(pay.Order, from: [Stage.Held], Stage.Paying);
            CancelTimer(pay.Order);
            Emit(new Charge(pay.Order, pay.CardToken, pay.Amount));
            return Stage.Paying;
        });
        Effect(async (Charge charge, RaftEffectRun run) =>
        {
            await using var scope = scopes.CreateAsyncScope();
            var payments = scope.ServiceProvider.GetRequiredService<IPayments>();
            var isPaid = await payments.Charge(key: charge.Order, charge.CardToken, charge.Amount, run.Cancel);
            return new Settle(charge.Order, isPaid ? Stage.Sold : Stage.Declined);
        });
        Command((Settle settle) => Move(settle.Order, from: [Stage.Paying, Stage.InDoubt], settle.Result));
        OnGivenUp((Charge charge, RaftFailure _) => new Settle(charge.Order, Stage.InDoubt));
        Query((StageOf query) => State.GetValueOrDefault(query.Order)?.Stage);
    }

    private int Free =>
        100 - State.Values.Where(one => one.Stage is not (Stage.Declined or Stage.Expired)).Sum(one => one.Seats);

    private void Move(string order, Stage[] from, Stage to) =>
        State = State.TryGetValue(order, out var booking) && from.Contains(booking.Stage)
            ? State.SetItem(order, booking with { Stage = to })
            : throw new CommandFailedException($"the order {order} cannot become {to}");
}

public interface IPayments
{
    /// <summary>Charges once for each key. Returns false if the card is declined, and throws if in doubt.</summary>
    Task<bool> Charge(string key, string cardToken, decimal amount, CancellationToken cancel);
}
