using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>A snapshot fails if Capture has lost something, although what it returns survives a restore.</summary>
public sealed class CaptureSpecs
{
    public enum Slip { None, Counter, Collection, Property, Comparer, Shallow }

    public enum Sharing { Array, View }

    [Theory]
    [InlineData(Slip.Counter, "Shop._orders has another value")]
    [InlineData(Slip.Collection, "Shop._blocked has 0 items instead of 1")]
    [InlineData(Slip.Property, "Shop._accounts[…].Paid has another value")]
    [InlineData(Slip.Comparer, "Shop._accounts[…].Tags has another comparer")]
    public void What_the_running_machine_has_and_the_restored_one_lacks_is_named(Slip slip, string problem)
    {
        var shop = Used(slip);

        Assert.Contains(problem, Assert.Throws<UnrestorableStateException>(() => shop.Image()).Message);
    }

    [Fact]
    public void Marked_fields_and_commands_after_a_deep_copy_are_no_difference()
    {
        var shop = Used(Slip.None);
        var image = shop.Capture();

        shop.Apply(shop.Write(new Go()));

        Assert.Null(Record.Exception(() => image.WriteTo(Stream.Null)));
    }

    [Fact]
    public void A_shallow_copy_is_not_saved_if_a_command_has_run_since()
    {
        var shop = Used(Slip.Shallow);
        var image = shop.Capture();

        shop.Apply(shop.Write(new Go()));

        Assert.Contains(
            "Capture does not copy Books.Accounts[…]",
            Assert.Throws<UnrestorableStateException>(() => image.WriteTo(Stream.Null)).Message);
    }

    [Theory]
    [InlineData(Sharing.Array, "Hall.Rows[…].Sold")]
    [InlineData(Sharing.View, "Hall.View.")]
    public void Nor_is_one_that_shares_a_single_part_beyond_any_sample(Sharing sharing, string path)
    {
        IStateMachine theatre = new Theatre(sharing);
        var image = theatre.Capture();

        theatre.Apply(theatre.Write(new Go()));

        Assert.Contains(
            $"Capture does not copy {path}",
            Assert.Throws<UnrestorableStateException>(() => image.WriteTo(Stream.Null)).Message);
    }

    [Theory]
    [InlineData(Sharing.Array)]
    [InlineData(Sharing.View)]
    public void From_then_on_a_snapshot_has_the_state_of_its_capture_whatever_commands_follow(Sharing sharing)
    {
        IStateMachine theatre = new Theatre(sharing);
        using MemoryStream before = new(), after = new();
        theatre.Capture().WriteTo(before);
        var image = theatre.Capture();

        theatre.Apply(theatre.Write(new Go()));
        image.WriteTo(after);

        Assert.Equal(before.ToArray(), after.ToArray());
    }

    [Fact]
    public void An_array_of_the_machine_is_mutable_too()
    {
        IStateMachine seats = new Seats();
        var image = seats.Capture();

        seats.Apply(seats.Write(new Go()));

        Assert.Contains(
            "Capture does not copy",
            Assert.Throws<UnrestorableStateException>(() => image.WriteTo(Stream.Null)).Message);
    }

    [Fact]
    public void A_machine_without_a_second_instance_is_checked_by_two_captures_of_its_own()
    {
        IStateMachine seats = new LoneSeats();
        var image = seats.Capture();

        seats.Apply(seats.Write(new Go()));

        Assert.Contains(
            "Capture does not copy",
            Assert.Throws<UnrestorableStateException>(() => image.WriteTo(Stream.Null)).Message);
    }

    [Fact]
    public void Whatever_stands_between_a_capture_and_mutable_data_is_seen_through()
    {
        var (balances, sold) = (new Balances { [1] = 1 }, new long[1]);
        IReadOnlyList<long> constant = [1, 2];
        var builder = System.Collections.Immutable.ImmutableArray.CreateBuilder<long>();
        Func<object>[] shallow =
        [
            () => balances, () => balances.Values, () => sold.Select(one => one), () => new ArraySegment<long>(sold),
            () => Enumerable.Range(0, 1).Select(at => sold[at]), () => new Shelf(sold), () => builder,
        ];
        Func<object>[] deep = [() => new Balances { [1] = 1 }, () => new Shelf([.. sold]), () => constant];

        Assert.All(shallow, capture => Assert.NotNull(SharedPart(capture)));
        Assert.All(deep, capture => Assert.Null(SharedPart(capture)));

        static string? SharedPart(Func<object> capture) =>
            RestoreCheck.SharedPart(Tuple.Create(capture()), Tuple.Create(capture()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_part_of_a_buffer_or_of_a_document_equals_its_copy(bool isJson)
    {
        IStateMachine box = isJson
            ? new Box<JsonElement>(JsonElement.Parse("""{"a":1,"b":2}""").GetProperty("b"))
            : new Box<ReadOnlyMemory<byte>>(new byte[] { 1, 2, 3 }.AsMemory(1));

        Assert.Null(Record.Exception(() => box.Image()));
    }

    private static IStateMachine Used(Slip slip)
    {
        IStateMachine shop = new Shop(slip);
        for (var orders = 0; orders < 2; orders++)
            shop.Apply(shop.Write(new Go()));
        return shop;
    }

    private sealed record Books(Dictionary<string, Account> Accounts, long Orders, List<string> Blocked);

    private sealed record SeatRow(long[] Sold);

    private sealed record Hall(List<SeatRow> Rows, IReadOnlyList<long> View);

    /// <summary>It copies all but the array of one row, or a list behind a view. Commands change both.</summary>
    private sealed class Theatre(Sharing sharing) : TypedMachine<Go, Go, long, Hall>
    {
        private const int Busy = 250;

        private List<SeatRow> _rows = [.. Enumerable.Range(0, 2 * Busy).Select(_ => new SeatRow([0]))];
        private List<long> _takings = [.. new long[2 * Busy]];

        protected override long Apply(CommandContext context, Go command) => ++_rows[Busy].Sold[0] + ++_takings[Busy];

        protected override long Query(Go query) => 0;

        protected override Hall Capture() => new(
            [.. _rows.Select((row, at) => at == Busy && sharing == Sharing.Array ? row : new([.. row.Sold]))],
            sharing == Sharing.View ? _takings.AsReadOnly() : _takings.ToList());

        protected override void Restore(Hall state) => (_rows, _takings) = (state.Rows, [.. state.View]);
    }

    private sealed class Balances : Dictionary<int, long>;

    private sealed class Shelf(long[] sold) : IEnumerable<long>
    {
        public IEnumerator<long> GetEnumerator() => sold.AsEnumerable().GetEnumerator();

        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => GetEnumerator();
    }

    private sealed class LoneSeats : Seats
    {
        protected override Seats? CreateEmpty() => null;
    }

    private class Seats : TypedMachine<Go, Go, long, long[]>
    {
        private long[] _sold = new long[500];

        protected override long Apply(CommandContext context, Go command) => ++_sold[0];

        protected override long Query(Go query) => _sold[0];

        protected override long[] Capture() => _sold;

        protected override void Restore(long[] state) => _sold = state;
    }

    private sealed class Box<T>(T first) : TypedMachine<Go, Go, long, List<T>>
    {
        private List<T> _items = [first];

        protected override long Apply(CommandContext context, Go command) => 0;

        protected override long Query(Go query) => 0;

        protected override List<T> Capture() => [.. _items];

        protected override void Restore(List<T> state) => _items = state;

        protected override Box<T> CreateEmpty() => new(default!);
    }

    private sealed class Account
    {
        public long Paid { get; set; }

        public HashSet<string> Tags { get; init; } = new(StringComparer.OrdinalIgnoreCase);
    }

    private sealed class Shop(Slip slip) : TypedMachine<Go, Go, long, Books>
    {
        private readonly HashSet<string> _blocked = [];
        private Dictionary<string, Account> _accounts = [];
        private long _orders;

        [JsonIgnore]
        private long _sinceStart;

        protected override long Apply(CommandContext context, Go command)
        {
            _accounts.TryAdd($"{_orders}", new() { Paid = 5 });
            _accounts["0"].Tags.Add("tea");
            _blocked.Add("eve");
            _sinceStart++;
            return ++_orders;
        }

        protected override long Query(Go query) => _sinceStart;

        protected override Books Capture() => new(
            _accounts.ToDictionary(one => one.Key, one => Copy(one.Value)), slip == Slip.Counter ? 0 : _orders,
            slip == Slip.Collection ? [] : [.. _blocked]);

        protected override void Restore(Books state)
        {
            (_accounts, _orders) = (state.Accounts, state.Orders);
            _blocked.Clear();
            _blocked.UnionWith(state.Blocked);
        }

        private Account Copy(Account account) => slip == Slip.Shallow ? account : new()
        {
            Paid = slip == Slip.Property ? 0 : account.Paid,
            Tags = new(account.Tags, slip == Slip.Comparer ? null : account.Tags.Comparer),
        };
    }
}
