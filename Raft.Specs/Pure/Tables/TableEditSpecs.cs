using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Edits and rollbacks that meet an index or a receipt. None may change a value in silence.</summary>
public sealed class TableEditSpecs : TableBench
{
    private enum Priority { Low = 1 }

    [Fact]
    public void An_old_release_moves_no_part_of_a_row_with_unknown_values_to_a_table_or_an_effect()
    {
        RaftTable<int, Plain> lines = null!;
        Load(Deploy<RaftList<Taxed>>(), 1, _ => [new(100, Vat: 7)]);
        var carts = Deploy<RaftList<Plain>>((release, _) =>
        {
            lines = release.Has<int, Plain>("lines");
            release.Runs((Ship _) => { });
        });

        Assert.Contains("items.Vat", NeedsUpgrade(() => Do(() => lines.Set(1, Take()))));
        Assert.Contains("items.Vat", NeedsUpgrade(() => Do(() => Machine.Emits(new Ship(Take())))));

        Plain Take() => carts.Remove(1, out var cart) ? cart[0] : null!;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_repetition_gets_no_reply_with_an_edited_default_or_a_renamed_property(bool sendsShapes)
    {
        SendsShapes = sendsShapes;
        Deploy<Plain>((release, _) => release.On((Pay _) => new Plain(42)));
        Send(new Pay("a"));
        Deploy<Taxed>((release, _) => release.On((TaxedPay _) => new Taxed(0)));
        Assert.Equal(new(42, 19), Send(new TaxedPay("a")));

        Deploy<Retaxed>((release, _) =>
        {
            release.On((RetaxedPay _) => new Retaxed(0));
            release.Began("items.Vat", 19);
        });
        Assert.EndsWith("expects Vat, which the reply lacks", Fails(() => Send(new RetaxedPay("a"))));
        Deploy<Taxed>((release, _) => release.On((SummedPay _) => new Summed()));
        Assert.EndsWith("expects Sum, and the reply has Net instead", Fails(() => Send(new SummedPay("a"))));
    }

    [Fact]
    public void A_repetition_shows_no_dropped_value_under_a_name_that_is_used_again()
    {
        Deploy<Taxed>((release, _) => release.On((TaxedPay _) => new Taxed(1, 7)));
        Send(new TaxedPay("a"));
        Deploy<Plain>((release, _) => release.Drops("items.Vat"));
        Activate();
        Deploy<Taxed>((release, _) =>
        {
            release.On((TaxedPay _) => new Taxed(0));
            release.Follows(2);
        });

        Assert.EndsWith("its Vat has been dropped since", Fails(() => Send(new TaxedPay("a"))));
    }

    [Fact]
    public void An_index_refuses_a_number_that_a_later_release_could_name()
    {
        var items = Deploy<Ranked>();
        Do(() => items.Set(1, new(Priority.Low)));

        Assert.Contains("no member of its enum", Fails(() => Do(() => items.Set(2, new(default(Priority))))));
    }

    [Fact]
    public void An_old_release_keeps_a_stored_null_and_adds_none()
    {
        Deploy<Named>();
        Load(Deploy<MaybeNamed>(), 2, key => new(1, key == 1 ? null : "ana"));
        var old = Deploy<Named>();

        Do(() => old.Set(1, old[1] with { Net = 2 }));

        Assert.Equal(new(2, null!), Read(() => old[1]));
        Fails(() => Do(() => old.Set(2, new(2, null!))));
    }

    [Fact]
    public void A_query_of_an_old_client_gets_the_first_default()
    {
        Deploy(release => release.Answers((TaxedQuote quote) => quote.Vat));
        Deploy(release => release.Answers((RetaxedQuote quote) => quote.Vat));

        Assert.Equal((19, 21), (Ask(new Quote()), Ask(new RetaxedQuote())));
    }

    [Fact]
    public void A_stored_type_cannot_become_abstract() =>
        Refuses<Plain, Payment>("cannot be abstract", release => release.DropsWith("items.Net", 0));

    [Fact]
    public void A_unique_index_must_go_before_its_property() =>
        Refuses<Coded, Plain>("--drop-index", release => release.DropsWith("items.Code", 0));

    [Fact]
    public void An_inherited_property_is_dropped_in_all_subclasses() =>
        Refuses<NotedPayment, Payment>("Drop(2, \"items(cash).Note\")", release => release.Drops("items(card).Note"));

    [Fact]
    public void A_property_that_moves_into_a_nested_record_is_noticed() =>
        Refuses<Outer, Inner>("'items.Vat' is stored, and this release lacks it and adds 'items.Line.Vat'", _ => { });

    [Fact]
    public void A_property_that_moves_and_gets_another_name_is_noticed()
    {
        Refuses<Outer, Moved>("'items.Vat' is stored, and this release lacks it and adds 'items.Line.Amount", _ => { });

        Deploy<Moved>((release, _) => release.Lacks("items.Vat"));
        Assert.Null(Engine.Mismatch);
        Deploy<Outer>();
        Assert.Null(Engine.Mismatch);
    }

    [Theory]
    [InlineData("items.Vat")]
    [InlineData("items.NeverStored")]
    public void The_additions_of_a_canary_lock_out_no_release_with_a_pending_drop(string path)
    {
        _ = path == "items.Vat" ? Deploy<Outer>() : (object)Deploy<Bare>();
        Deploy<Bare>((release, _) => release.Drops(path));
        Deploy<Inner>((release, _) => release.Drops(path));
        Assert.Null(Engine.Mismatch);

        Deploy<Bare>((release, _) => release.Drops(path));

        Assert.Null(Engine.Mismatch);
    }

    [Fact]
    public void A_compound_unique_index_may_have_an_added_property_and_an_old_release_keeps_it()
    {
        Load(Deploy<Plain>(), 2, key => new(key));
        Deploy<Tenanted>();
        FinishChores();
        var old = Deploy<Plain>();

        Do(() => old.Set(3, new(3)));

        Assert.Contains("items:Tenant,Net:unique", NeedsUpgrade(() => Do(() => old.Set(4, new(1)))));
    }

    [Fact]
    public void A_unique_index_that_a_rollback_brings_back_locks_out_no_release_and_can_be_dropped()
    {
        Deploy<Numbered>();
        Deploy<Plain>((release, _) => release.DropsWith("items.Code", 0));
        Deploy<Coded>();
        var items = Deploy<Plain>((release, _) => release.DropsWith("items.Code", 0));

        Assert.Contains("--drop-index", NeedsUpgrade(() => Load(items, 2, key => new(key))));
        Request(TableRequestKind.DropIndex, "items:Code:unique");
        Load(items, 2, key => new(key));
    }

    [Fact]
    public void An_old_release_maintains_the_index_on_a_record_that_has_grown_and_a_drop_in_it_ends_the_index()
    {
        Deploy<Bare>();
        Deploy<Inner>();
        Deploy<Searched>();
        var old = Deploy<Bare>();
        Load(old, 2, key => new(new(key)));
        NeedsUpgrade(() => Do(() => old.Set(3, new(new(1)))));
        var items = Deploy<Searched>();
        Assert.Equal([2], Keys(() => items.Seek(row => row.Line).At(new(2))));

        Deploy<Bare>((release, _) => release.Drops("items.Line.Vat"));
        Activate();
        Assert.Empty(Engine.Summarize().Single().Indexes);
    }

    [Fact]
    public void An_index_is_refused_if_a_removed_subclass_has_an_older_form_of_its_property()
    {
        Deploy<Sale>();

        Refuses<TaxedSale, SearchedSale>("'items(old)'", _ => { });
    }

    [Fact]
    public void A_release_cannot_reorder_the_steps_that_are_activated()
    {
        Deploy(release => _ = (release.Has<int, Plain>("a"), release.Has<int, Plain>("b")));
        DeployDrops("a", "b");
        Activate();

        DeployDrops("b", "a");

        Assert.Contains("in this order", Engine.Mismatch);

        void DeployDrops(params string[] tables) =>
            Deploy(release => Array.ForEach(tables, name => release.Drops(name)));
    }

    [Fact]
    public void A_machine_without_tables_refuses_the_attribute_that_it_would_ignore() =>
        Assert.Contains("Pay has [RaftOnce]", Assert.Throws<InvalidOperationException>(() => new InMemory()).Message);

    private void Refuses<TOld, TNew>(string message, Action<OpenTables> lines)
        where TOld : notnull
        where TNew : notnull
    {
        Deploy<TOld>();
        Deploy<TNew>((release, _) => lines(release));
        Assert.Contains(message, Engine.Mismatch);
    }

    private sealed record Plain(int Net);

    private sealed record Widened(int Net, decimal? Amount = null);

    private sealed record Taxed(int Net, int Vat = 19);

    private sealed record Retaxed(int Net, int Vat = 21);

    private sealed record Summed(int Sum = 0);

    private sealed record Ranked([RaftIndex] Priority Priority);

    private sealed record Named(int Net, string Name);

    private sealed record MaybeNamed(int Net, string? Name);

    private sealed record Coded(int Net, [RaftIndex(Unique = true)] int Code);

    private sealed record Outer(Plain Line, int Vat = 19);

    private sealed class InMemory : RaftMachine<int>
    {
        public InMemory()
            : base(0) => Command((Pay _) => new Plain(0));
    }

    private sealed record Numbered(int Net, int Code);

    private sealed record Searched([RaftIndex(Unique = true)] Taxed Line);

    private abstract record Sale(Plain Line);

    [RaftType("old")] private sealed record OldSale(Plain Line) : Sale(Line);

    [RaftType("new")] private sealed record NewSale(Plain Line) : Sale(Line);

    private abstract record TaxedSale(Taxed Line);

    [RaftType("new")] private sealed record NewTaxedSale(Taxed Line) : TaxedSale(Line);

    private abstract record SearchedSale([RaftIndex] Taxed Line);

    [RaftType("new")] private sealed record NewSearchedSale(Taxed Line) : SearchedSale(Line);

    private sealed record Bare(Plain Line);

    [RaftIndex(nameof(Tenant), nameof(Net), Unique = true)]
    private sealed record Tenanted(int Net, string Tenant = "main");

    private sealed record Moved(Widened Line);

    private sealed record Inner(Taxed Line);

    private abstract record Payment(int Net);

    [RaftType("card")]
    private sealed record Card(int Net) : Payment(Net);

    [RaftType("cash")]
    private sealed record Cash(int Net) : Payment(Net);

    private abstract record NotedPayment(int Net, string? Note);

    [RaftType("card")]
    private sealed record NotedCard(int Net, string? Note = null) : NotedPayment(Net, Note);

    [RaftType("cash")]
    private sealed record NotedCash(int Net, string? Note = null) : NotedPayment(Net, Note);

    [RaftType("ship")]
    private sealed record Ship(Plain Line) : IRaftEffect;

    [RaftType("pay")]
    private sealed record Pay([RaftOnce] string Id) : IRaftCommand<Plain>;

    [RaftType("pay")]
    private sealed record TaxedPay([RaftOnce] string Id) : IRaftCommand<Taxed>;

    [RaftType("pay")]
    private sealed record RetaxedPay([RaftOnce] string Id) : IRaftCommand<Retaxed>;

    [RaftType("pay")]
    private sealed record SummedPay([RaftOnce] string Id) : IRaftCommand<Summed>;

    [RaftType("quote")]
    private sealed record Quote : IRaftQuery<int>;

    [RaftType("quote")]
    private sealed record TaxedQuote(int Vat = 19) : IRaftQuery<int>;

    [RaftType("quote")]
    private sealed record RetaxedQuote(int Vat = 21) : IRaftQuery<int>;
}
