using System.Collections.Immutable;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>Releases of a machine whose types have the same stored names, and other defaults.</summary>
public static class Invoices
{
    internal static IImmutableMachine Old() => new Machine<Old19, Bill19>(bill => new(default, bill.Vat));

    internal static IImmutableMachine EditedState() => new Machine<New21, Bill19>(bill => new(default, bill.Vat));

    internal static IImmutableMachine EditedCommand() => new Machine<Old19, Bill21>(bill => new(default, bill.Vat));

    internal static IImmutableMachine EditedBoth() => new Machine<New21, Bill21>(bill => new(default, bill.Vat));

    internal static IImmutableMachine Of<TState>(TState state)
        where TState : notnull => new Holder<TState>(state);

    internal static IImmutableMachine Computed() => new Machine<WithLastDay, Bill19>(bill => new(default, bill.Vat));

    internal static IImmutableMachine Discounted() =>
        new Machine<WithDiscount, Bill19>(bill => new(default, bill.Vat, 0.00m));

    [RaftType("invoice-bill")]
    public sealed record Bill19([Since(2)] int Vat = 19, bool IsLater = false, Shipping? Shipping = null) : IBill;

    [RaftType("invoice-bill")]
    public sealed record Bill21([Since(2)] int Vat = 21, bool IsLater = false, Shipping? Shipping = null) : IBill;

    [RaftType("invoice-archive")] public sealed record Archive : IRaftCommand;

    public sealed record Shipping(int Vat);

    public interface IBill : IRaftCommand<int>
    {
        bool IsLater { get; }
    }

    public sealed record Old19(DateOnly Due, [Since(2)] int Vat = 19);

    public sealed record New21(DateOnly Due, [Since(2)] int Vat = 21);

    public sealed record WithDiscount(DateOnly Due, [Since(2)] int Vat = 19, [Since(3)] decimal Discount = 0);

    public sealed record WithLastDay(DateOnly Due, [Since(2)] int Vat = 19)
    {
        public DateOnly LastDay { get; } = Due.AddDays(7);
    }

    public sealed record Book<T>(ImmutableArray<int> Unused, RaftMap<int, (int, T)> All);

    private sealed class Holder<TState>(TState state) : RaftMachine<TState>(state)
        where TState : notnull;

    private sealed class Machine<TInvoice, TBill> : RaftMachine<Book<TInvoice>>
        where TBill : IBill
    {
        public Machine(Func<TBill, TInvoice> create)
            : base(new(default, []))
        {
            Command((Archive _) => { State = State with { All = [] }; });
            Command((TBill bill) =>
            {
                if (bill.IsLater)
                    StartTimer("later", TimeSpan.FromDays(1), bill);
                else
                    State = State with { All = State.All.SetItem(State.All.Count, (0, create(bill))) };
                return State.All.Count;
            });
        }
    }
}
