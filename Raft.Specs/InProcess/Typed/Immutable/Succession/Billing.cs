using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>A payment provider. A payment is a customer's period, and must always come with one id.</summary>
internal sealed class Provider
{
    public List<(string Id, string Email, int Period, int Version)> Calls { get; } = [];

    /// <summary>Delays or fails a call of a version.</summary>
    public Func<int, Task> Answer { get; set; } = _ => Task.CompletedTask;

    public Task Charge(RaftEffectRun run, string email, int period, int version)
    {
        lock (Calls)
            Calls.Add((run.Id, email, period, version));
        return Answer(version);
    }
}

/// <summary>The first release of a service for subscriptions. It has a bug: it also charges cancelled ones.</summary>
internal static class V1
{
    public sealed record Sub(
        Guid Id, string Email, string City, double Price, bool IsCancelled, int Periods, int Charges);

    public sealed record Books(RaftMap<string, Sub> ByEmail, double Revenue);

    [RaftType("subscribe")]
    public sealed record Subscribe(string Email, string City, double Price) : IRaftCommand<Guid>;

    [RaftType("cancel")] public sealed record Cancel(string Email) : IRaftCommand;
    [RaftType("coupon")] public sealed record Coupon(string Email, double Off) : IRaftCommand;
    [RaftType("renew")] public sealed record Renew(string Email) : IRaftCommand;
    [RaftType("paid")] public sealed record Paid(string Email, double Amount) : IRaftCommand;
    [RaftType("charge")] public sealed record Charge(string Email, int Period, double Amount) : IRaftEffect;
    [RaftType("all")] public sealed record All : IRaftQuery<Books>;
    [RaftType("count")] public sealed record Count : IRaftQuery<int>;

    public static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    public sealed class Billing : RaftMachine<Books>
    {
        public Billing(Provider provider) : base(new([], 0))
        {
            Command((Subscribe order) =>
            {
                if (State.ByEmail.ContainsKey(order.Email))
                    throw new CommandFailedException($"{order.Email} exists");
                Put(new(Context.NewGuid(), order.Email, order.City, order.Price, false, 0, 0));
                StartTimerAt(order.Email, Context.UtcNow + Period, new Renew(order.Email));
                return State.ByEmail[order.Email].Id;
            });
            Command((Cancel cancel) => Put(Of(cancel.Email) with { IsCancelled = true }));
            Command((Coupon coupon) => Put(Of(coupon.Email) with { Price = Of(coupon.Email).Price - coupon.Off }));
            Command((Renew renew) =>
            {
                var sub = Of(renew.Email);
                Put(sub with { Periods = sub.Periods + 1 });
                Emit(new Charge(sub.Email, sub.Periods + 1, sub.Price));
                StartTimer(sub.Email, Period, renew);
            });
            Effect(async (Charge charge, RaftEffectRun run) =>
            {
                await provider.Charge(run, charge.Email, charge.Period, 1);
                return new Paid(charge.Email, charge.Amount);
            });
            Command((Paid paid) =>
            {
                Put(Of(paid.Email) with { Charges = Of(paid.Email).Charges + 1 });
                State = State with { Revenue = State.Revenue + paid.Amount };
            });
            Query((All _) => State);
            Query((Count _) => State.ByEmail.Count);
        }

        private Sub Of(string email) =>
            State.ByEmail.GetValueOrDefault(email) ?? throw new CommandFailedException($"no {email}");

        private void Put(Sub sub) => State = State with { ByEmail = State.ByEmail.SetItem(sub.Email, sub) };
    }
}

/// <summary>The second release corrects the bug, and renames a property. Its commands do not change.</summary>
internal static class V2
{
    public sealed record Sub(Guid Id, string Email, string City, double Price, bool HasEnded, int Periods, int Charges);

    public sealed record Books(RaftMap<string, Sub> ByEmail, double Revenue);

    [RaftType("subscribe")]
    public sealed record Subscribe(string Email, string City, double Price) : IRaftCommand<Guid>;

    [RaftType("cancel")] public sealed record Cancel(string Email) : IRaftCommand;
    [RaftType("coupon")] public sealed record Coupon(string Email, double Off) : IRaftCommand;
    [RaftType("renew")] public sealed record Renew(string Email) : IRaftCommand;
    [RaftType("paid")] public sealed record Paid(string Email, double Amount) : IRaftCommand;
    [RaftType("charge")] public sealed record Charge(string Email, int Period, double Amount) : IRaftEffect;
    [RaftType("all", Version = 2)] public sealed record All : IRaftQuery<Books>;
    [RaftType("count")] public sealed record Count : IRaftQuery<int>;

    public sealed class Billing : RaftMachine<Books>
    {
        /// <param name="provider">Gets the payments.</param>
        /// <param name="hasPredecessor">False in a release that has deleted the first class.</param>
        /// <param name="activatesAfter">The time until it activates itself, or null.</param>
        public Billing(Provider provider, bool hasPredecessor = true, TimeSpan? activatesAfter = null)
            : base(new([], 0))
        {
            if (!hasPredecessor)
                Succeeds(version: 2);
            else if (activatesAfter is { } wait)
                Succeeds(version: 2, new V1.Billing(provider), Convert).ActivateAutomatically(wait);
            else
                Succeeds(version: 2, new V1.Billing(provider), Convert);
            Command((Subscribe order) =>
            {
                if (State.ByEmail.ContainsKey(order.Email))
                    throw new CommandFailedException($"{order.Email} exists");
                Put(new(Context.NewGuid(), order.Email, order.City, order.Price, false, 0, 0));
                StartTimerAt(order.Email, Context.UtcNow + V1.Period, new Renew(order.Email));
                return State.ByEmail[order.Email].Id;
            });
            Command((Cancel cancel) => Put(Of(cancel.Email) with { HasEnded = true }));
            Command((Coupon coupon) => Put(Of(coupon.Email) with { Price = Of(coupon.Email).Price - coupon.Off }));
            Command((Renew renew) =>
            {
                if (Of(renew.Email) is not { HasEnded: false } sub)
                    return;
                Put(sub with { Periods = sub.Periods + 1 });
                Emit(new Charge(sub.Email, sub.Periods + 1, sub.Price));
                StartTimer(sub.Email, V1.Period, renew);
            });
            Effect(async (Charge charge, RaftEffectRun run) =>
            {
                await provider.Charge(run, charge.Email, charge.Period, 2);
                return new Paid(charge.Email, charge.Amount);
            });
            Command((Paid paid) =>
            {
                Put(Of(paid.Email) with { Charges = Of(paid.Email).Charges + 1 });
                State = State with { Revenue = State.Revenue + paid.Amount };
            });
            Query((All _) => State);
            Query((Count _) => State.ByEmail.Count);
        }

        private static Books Convert(V1.Books old) => new(
            [.. old.ByEmail.Values.Select(sub => KeyValuePair.Create(sub.Email, new Sub(
                sub.Id, sub.Email, sub.City, sub.Price, sub.IsCancelled, sub.Periods, sub.Charges)))],
            old.Revenue);

        private Sub Of(string email) =>
            State.ByEmail.GetValueOrDefault(email) ?? throw new CommandFailedException($"no {email}");

        private void Put(Sub sub) => State = State with { ByEmail = State.ByEmail.SetItem(sub.Email, sub) };
    }
}

/// <summary>
/// The third release counts in decimals, has a record for the address, finds subscriptions by their ids, and has no
/// coupons. The fourth is this class without its predecessor.
/// </summary>
internal static class V3
{
    public readonly record struct SubId(Guid Value);

    public sealed record Address(string City);

    public sealed record Sub(
        SubId Id, string Email, Address Address, decimal Price, bool HasEnded, int Periods, int Charges);

    public sealed record Books(RaftMap<SubId, Sub> Subs, RaftMap<string, SubId> Ids, decimal Income);

    [RaftType("subscribe", Version = 3)]
    public sealed record Subscribe(string Email, Address Address, decimal Price) : IRaftCommand<SubId>;

    [RaftType("charge", Version = 3)]
    public sealed record Charge(SubId Id, string Email, int Period, decimal Amount) : IRaftEffect;

    [RaftType("cancel", Version = 3)] public sealed record Cancel(SubId Id) : IRaftCommand<bool>;
    [RaftType("renew", Version = 3)] public sealed record Renew(SubId Id) : IRaftCommand;
    [RaftType("paid", Version = 3)] public sealed record Paid(SubId Id, decimal Amount) : IRaftCommand;
    [RaftType("all", Version = 3)] public sealed record All : IRaftQuery<Books>;
    [RaftType("count")] public sealed record Count : IRaftQuery<int>;

    public sealed class Billing : RaftMachine<Books>
    {
        /// <param name="provider">Gets the payments.</param>
        /// <param name="previous">The second class, or null in the fourth release.</param>
        /// <param name="check">Gets the name of each thing that is converted, and can throw.</param>
        public Billing(Provider provider, V2.Billing? previous, Action<string>? check = null) : base(new([], [], 0))
        {
            if (previous is null)
                Succeeds(version: 3);
            else
            {
                Succeeds(version: 3, previous, (V2.Books old) => Checked("state", Convert(old)))
                    .Convert((V2.Renew old) => Checked("timer", new Renew(State.Ids[old.Email])))
                    .Convert((V2.Charge old) =>
                        new Charge(State.Ids[old.Email], old.Email, old.Period, (decimal)old.Amount))
                    .Convert((V2.Paid old) => Checked("result", new Paid(State.Ids[old.Email], (decimal)old.Amount)))
                    .Convert((V2.Cancel old) => new Cancel(State.Ids[old.Email]))
                    .Convert(
                        (V2.Subscribe old) => new Subscribe(old.Email, new(old.City), (decimal)old.Price),
                        (SubId id) => Checked("reply", id.Value))
                    .Convert((V2.All _) => new All(), (Books books) => new V2.Books([], (double)books.Income));
            }

            Command((Subscribe order) =>
            {
                if (State.Ids.ContainsKey(order.Email))
                    throw new CommandFailedException($"{order.Email} exists");
                var id = new SubId(Context.NewGuid());
                State = State with { Ids = State.Ids.SetItem(order.Email, id) };
                Put(new(id, order.Email, order.Address, order.Price, false, 0, 0));
                StartTimerAt(order.Email, Context.UtcNow + V1.Period, new Renew(id));
                return id;
            });
            Command((Cancel cancel) =>
            {
                var sub = Of(cancel.Id);
                Put(sub with { HasEnded = true });
                return !sub.HasEnded;
            });
            Command((Renew renew) =>
            {
                if (Of(renew.Id) is not { HasEnded: false } sub)
                    return;
                Put(sub with { Periods = sub.Periods + 1 });
                Emit(new Charge(sub.Id, sub.Email, sub.Periods + 1, sub.Price));
                StartTimer(sub.Email, V1.Period, renew);
            });
            Effect(async (Charge charge, RaftEffectRun run) =>
            {
                await provider.Charge(run, charge.Email, charge.Period, 3);
                return new Paid(charge.Id, charge.Amount);
            });
            Command((Paid paid) =>
            {
                Put(Of(paid.Id) with { Charges = Of(paid.Id).Charges + 1 });
                State = State with { Income = State.Income + paid.Amount };
            });
            Query((All _) => State);
            Query((Count _) => State.Subs.Count);

            T Checked<T>(string what, T converted)
            {
                check?.Invoke(what);
                return converted;
            }
        }

        private static Books Convert(V2.Books old) => old.ByEmail.Values.Aggregate(
            new Books([], [], (decimal)old.Revenue),
            (books, sub) => books with
            {
                Subs = books.Subs.SetItem(new(sub.Id), new(
                    new(sub.Id), sub.Email, new(sub.City), (decimal)sub.Price, sub.HasEnded, sub.Periods, sub.Charges)),
                Ids = books.Ids.SetItem(sub.Email, new(sub.Id)),
            });

        private Sub Of(SubId id) => State.Subs.GetValueOrDefault(id) ?? throw new CommandFailedException("no such id");

        private void Put(Sub sub) => State = State with { Subs = State.Subs.SetItem(sub.Id, sub) };
    }
}
