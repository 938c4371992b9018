using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Handling;

/// <summary>After a rollback, a handler can create records beside one with a hidden value, but not copy that.</summary>
public sealed class CopiedRecordSpecs : TableBench
{
    [Fact]
    public void A_copy_that_replaces_its_only_text_is_refused()
    {
        RollBack<Product, OldProduct>(new("tea", 5, Vat: 7), items => add => items.Set(2, items[1].Named(add.Name)));

        Assert.Contains("items.Vat", NeedsUpgrade(() => Send(new Add("green tea", 5))));
    }

    [Fact]
    public void So_is_one_that_replaces_a_row_which_the_handler_has_read()
    {
        var products = RollBack<Product, OldProduct>(new("tea", 5, Vat: 7), items => add =>
        {
            var (first, second) = (items[1], items[2]);
            items.Set(2, (add.Number == 1 ? first : second).Named(add.Name));
        });
        Do(() => products.Set(2, new("milk", 2)));

        NeedsUpgrade(() => Send(new Add("green tea", 1)));
        Send(new Add("oat milk", 2));

        Assert.Equal(new("oat milk", 2), Read(() => products[2]));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void So_is_a_nested_record_that_is_added_to_another_row(int ownProducts)
    {
        var carts = RollBack<Cart<Product>, Cart<OldProduct>>(new([new("tea", 5, Vat: 7)]), items => add =>
        {
            var (first, second) = (items[1].Products[0], items[2].Products);
            items.Set(2, new([.. second, add.Number == 1 ? first : new(add.Name, first.Price)]));
        });
        Do(() => carts.Set(2, new([.. Enumerable.Repeat(new OldProduct("milk", 2), ownProducts)])));

        Assert.Contains("items.Products.Vat", NeedsUpgrade(() => Send(new Add("", 1))));
        Send(new Add("green tea", 2));

        Assert.Equal(ownProducts + 1, Read(() => carts[2].Products.Count));
    }

    [Fact]
    public void The_updates_of_one_row_in_a_loop_do_not_get_more_expensive()
    {
        var bytes = new List<long>();
        RollBack<Product, OldProduct>(new("tea", 5, Vat: 7), items => add =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var price = 0; price < add.Number; price++)
                items.Set(1, items[1] with { Price = price });
            bytes.Add((GC.GetAllocatedBytesForCurrentThread() - before) / add.Number);
        });

        Send(new Add("", 100));
        Send(new Add("", 2000));

        Assert.InRange(bytes[^1], 0, 2 * bytes[0]);
    }

    [Fact]
    public void A_text_of_that_row_does_not_make_it_an_update()
    {
        var products = RollBack<Product, OldProduct>(
            new("tea", 5, Vat: 7), items => _ => items.Set(2, items[1].Named(items[2].Name)));
        Do(() => products.Set(2, new("milk", 2)));

        NeedsUpgrade(() => Send(new Add("", 0)));
    }

    [Fact]
    public void A_new_record_may_have_the_same_values()
    {
        var products = RollBack<Product, OldProduct>(
            new("tea", 5, Vat: 7), items => add => items.Set(2, new(add.Name, items[1].Price)));

        Send(new Add("tea", 5));

        Assert.Equal(2, Read(() => products.Count));
    }

    [Fact]
    public void A_handler_that_also_creates_such_records_cannot_update_one_with_a_hidden_value()
    {
        var shifts = RollBack<Shift, OldShift>(new(8, 0, Pause: 1), items => add =>
        {
            items.Set(1, items[1] with { End = add.Number });
            items.Set(2, new(add.Number, 0));
        });

        NeedsUpgrade(() => Send(new Add("", 16)));
        Do(() => shifts.Remove(1));
        Do(() => shifts.Set(1, new(8, 0)));
        Send(new Add("", 16));

        Assert.Equal(2, Read(() => shifts.Count));
    }

    [Fact]
    public void A_job_updates_each_row_alone_also_if_nothing_tells_them_apart()
    {
        Load(Deploy<Shift>(), 3, key => new(8, 0, Pause: key));
        Deploy<OldShift>((release, items) => release.Visits(
            (EndAll _) => items.Seek(), (_, key, shift) => items.Set(key, shift with { End = 16 })));

        Do(() => Machine.Starts(new EndAll()));
        FinishChores();

        var shifts = Deploy<Shift>();
        Assert.Equal(
            [new(8, 16, 1), new(8, 16, 2), new(8, 16, 3)], Read(() => shifts.Seek().Select(one => one.Value).ToList()));
    }

    [Fact]
    public void A_timer_gets_no_copy()
    {
        Load(Deploy<Product>(), 2, key => new("tea", 5, Vat: 18 + key));
        var items = Deploy<OldProduct>((release, _) => release.Does((Offer _) => { }));

        Do(() => Machine.Later(new Offer(items[1])));

        Assert.Contains("items.Vat", NeedsUpgrade(() => Do(() => Machine.Later(new Offer(items[2])))));
    }

    [Fact]
    public void A_record_from_a_table_without_the_property_replaces_no_hidden_value()
    {
        RaftTable<int, OldShift> plans = null!;
        Load(Deploy<Shift>((release, _) => plans = release.Has<int, OldShift>("plans")), 1, _ => new(8, 0, Pause: 1));
        Load(plans, 1, _ => new(8, 0));
        var items = Deploy<OldShift>((release, _) => plans = release.Has<int, OldShift>("plans"));

        NeedsUpgrade(() => Do(() => items.Set(1, plans[1] with { End = items[1].End })));
    }

    [Fact]
    public void Such_a_row_is_not_copied_either()
    {
        RollBack<Shift, OldShift>(new(8, 0, Pause: 1), items => add =>
            items.Set(2, add.Number == 0 ? items[1] : items[1] with { End = add.Number }));

        NeedsUpgrade(() => Send(new Add("", 0)));
        NeedsUpgrade(() => Send(new Add("", 16)));
    }

    [Fact]
    public void Neither_is_a_struct()
    {
        var points = RollBack<Point, OldPoint>(new(1, 2, Z: 3), items => add =>
            items.Set(2, add.Name == "copy" ? items[1] with { X = add.Number } : new(items[1].X, add.Number)));

        NeedsUpgrade(() => Send(new Add("copy", 9)));
        Send(new Add("new", 9));

        Assert.Equal(2, Read(() => points.Count));
    }

    private RaftTable<int, TOld> RollBack<TRow, TOld>(TRow row, Func<RaftTable<int, TOld>, Action<Add>> handler)
        where TRow : notnull
        where TOld : notnull
    {
        Load(Deploy<TRow>(), 1, _ => row);
        return Deploy<TOld>((release, items) => release.Does(handler(items)));
    }

    [RaftType("add")]
    private sealed record Add(string Name, int Number) : IRaftCommand;

    [RaftType("offer")]
    private sealed record Offer(OldProduct Product) : IRaftCommand;

    [RaftType("end-all")]
    private sealed record EndAll : IRaftJob;

    private sealed record OldProduct(string Name, decimal Price)
    {
        public OldProduct Named(string name) => this with { Name = name };
    }

    private sealed record Product(string Name, decimal Price, int Vat = 19);

    private sealed record Cart<TProduct>(RaftList<TProduct> Products);

    private sealed record OldShift(int Start, int End);

    private sealed record Shift(int Start, int End, int Pause = 0);

    private readonly record struct OldPoint(int X, int Y);

    private readonly record struct Point(int X, int Y, int Z = 0);
}
