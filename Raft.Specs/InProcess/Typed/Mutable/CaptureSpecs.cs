using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>A snapshot fails if Capture has lost something, although what it returns survives a restore.</summary>
public sealed class CaptureSpecs
{
    public enum Slip { None, Counter, Collection, Property, Comparer }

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

        private Account Copy(Account account) => new()
        {
            Paid = slip == Slip.Property ? 0 : account.Paid,
            Tags = new(account.Tags, slip == Slip.Comparer ? null : account.Tags.Comparer),
        };
    }
}
