using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

// The code in retries.md and effects.md.
namespace Shop.Payments;

public enum Stage { Held, Paying, Sold, Declined, Expired, InDoubt }
public sealed record Booking(int Seats, [RaftIndex] Stage Stage);

[RaftType("book")] public sealed record Book([RaftOnce] string Order, int Seats) : IRaftCommand<Stage>;
[RaftType("expire")] public sealed record Expire(string Order) : IRaftCommand;
[RaftType("pay")] public sealed record Pay(string Order, string CardToken, decimal Amount) : IRaftCommand<Stage>;
[RaftType("charge")] public sealed record Charge(string Order, string CardToken, decimal Amount) : IRaftEffect;
[RaftType("settle")] public sealed record Settle(string Order, Stage Result) : IRaftCommand;
[RaftType("stage")] public sealed record StageOf(string Order) : IRaftQuery<Stage?>;

public sealed class BoxOffice : RaftTableMachine
{
    private readonly RaftTable<string, Booking> _bookings;

    public BoxOffice(IServiceScopeFactory scopes)
    {
        _bookings = Table<string, Booking>("bookings");

        Command((Book book) =>
        {
            if (_bookings.ContainsKey(book.Order))
                throw new CommandFailedException($"the order {book.Order} exists already");
            if (book.Seats < 1 || book.Seats > Free)
                throw new CommandFailedException($"cannot book {book.Seats} of {Free} seats");
            _bookings.Set(book.Order, new(book.Seats, Stage.Held));
            StartTimer(book.Order, TimeSpan.FromMinutes(1), new Expire(book.Order));
            return Stage.Held;
        });
        Command((Expire expire) => Move(expire.Order, from: [Stage.Held], Stage.Expired));
        Command((Pay pay) =>
        {
            var booking = _bookings.GetValueOrDefault(pay.Order) ?? throw new CommandFailedException("no such order");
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
        Query((StageOf query) => _bookings.GetValueOrDefault(query.Order)?.Stage);
    }

    private int Free => 100 - new[] { Stage.Held, Stage.Paying, Stage.Sold, Stage.InDoubt }
        .SelectMany(stage => _bookings.Seek(booking => booking.Stage).At(stage)).Sum(item => item.Value.Seats);

    private void Move(string order, Stage[] from, Stage to)
    {
        if (!_bookings.TryGetValue(order, out var booking) || !from.Contains(booking.Stage))
            throw new CommandFailedException($"the order {order} cannot become {to}");
        _bookings.Set(order, booking with { Stage = to });
    }
}

public interface IPayments
{
    /// <summary>Charges once for each key. Returns false if the card is declined, and throws if in doubt.</summary>
    Task<bool> Charge(string key, string cardToken, decimal amount, CancellationToken cancel);
}

public static class Owners
{
    public static void Check(string owner, string caller)
    {
        if (owner != caller)
            throw new CommandFailedException("this is not your order") { Code = FailureCodes.Forbidden };
    }
}
