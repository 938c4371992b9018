using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Edits that need no line, and what an old release does with the data of a new one.</summary>
public sealed class TableReleaseSpecs : TableBench
{
    private enum OldStage { Open }

    private enum NewStage { Held, Open }

    [Fact]
    public void An_edited_default_changes_neither_a_row_with_the_property_nor_one_without_it()
    {
        Load(Deploy<Plain>(), 1, _ => new(100));
        var taxed = Deploy<Taxed>();
        Do(() => taxed.Set(2, new(100)));

        var edited = Deploy<Retaxed>((release, _) => release.Began("items.Vat", 19));
        Do(() => edited.Set(3, new(100)));

        Assert.Equal([19, 19, 21], Read(() => edited.Seek().Select(item => item.Value.Vat).ToList()));
    }

    [Fact]
    public void A_follower_uses_no_default_before_an_old_leader_has_put_it_into_the_catalog()
    {
        Load(Deploy<Plain>(), 1, _ => new(100));
        using var follower = new OpenTables(release => release.Has<int, Taxed>());
        ((IStateMachine)follower).Restore(new MemoryStream(Image()));

        Waits(() => follower.Engine.Query(BytesOf(new OpenTables.Ask())));
        Commit(follower.Engine.Declaration);

        var edited = Deploy<Retaxed>((release, _) => release.Began("items.Vat", 19));
        Assert.Equal(19, Read(() => edited[1].Vat));
    }

    [Fact]
    public void An_old_release_keeps_unknown_values_in_nested_records_and_unchanged_collections()
    {
        var written = new NewTree(1, new(5, 7), [new(6, 8)], [new("a", new(2, null, [], [], "deep"))], "top");
        Load(Deploy<NewTree>(), 1, _ => written);

        var old = Deploy<OldTree>();
        Do(() => old.Set(1, old[1] with { Size = 2 }));

        var next = Deploy<NewTree>();
        Assert.Equal(written with { Size = 2 }, Read(() => next[1]));
    }

    [Fact]
    public void An_old_release_needs_an_upgrade_where_it_would_lose_a_value_other_than_the_catalogs()
    {
        Load(Deploy<NewTree>(), 2, key => new(1, new(5, 18 + key), [new(6, 18.00m + key)], []));
        var old = Deploy<OldTree>();
        Action<int>[] losses =
        [
            key => old.Set(key, old[key] with { Lines = old[key].Lines.Add(new(9)) }),
            key => old.Set(key, old[key] with { Main = null }),
            key => old.Set(key + 10, old.Remove(key, out var moved) ? moved : null!),
        ];

        foreach (var lose in losses)
        {
            Do(() => lose(1));
            Assert.Contains(".Vat", NeedsUpgrade(() => Do(() => Record.Exception(() => lose(2)))));
        }

        Do(() => old.Remove(2));
        Assert.Equal([11], Keys(old.Seek));
    }

    [Fact]
    public void A_row_with_an_unknown_enum_member_can_be_neither_read_nor_replaced()
    {
        Load(Deploy<NewStage>(), 2, key => key == 1 ? NewStage.Open : NewStage.Held);
        var old = Deploy<OldStage>();

        Assert.Equal(OldStage.Open, Read(() => old[1]));
        Assert.Contains("items.Held", Fails(() => Read(() => old[2])));
        NeedsUpgrade(() => Do(() => old.Set(2, OldStage.Open)));
    }

    [Fact]
    public void Subclasses_keep_their_unknown_values_and_an_unknown_one_needs_an_upgrade()
    {
        Load(Deploy<NewPayment>(), 2, key => key == 1 ? new NewCard(1, "visa") : new NewCash(2));
        var old = Deploy<OldPayment>();

        Do(() => old.Set(1, old[1] with { Amount = 3 }));
        Assert.Contains("items(cash)", NeedsUpgrade(() => Do(() => _ = old[2])));

        var next = Deploy<NewPayment>();
        Assert.Equal([new NewCash(2), new NewCard(3, "visa")],
            Read(() => next.Seek(one => one.Amount).Select(one => one.Value).ToList()));
    }

    [Fact]
    public void An_old_leader_runs_a_new_command_with_no_value_that_it_lacks_not_even_a_default()
    {
        Deploy(release => release.On((Place place) => place.Net));
        NeedsUpgrade(() => Send(new TaxedPlace(100)));
        Commit(new OpenTables(release => release.On((TaxedPlace place) => place.Vat)).Engine.Declaration);

        Assert.Contains("command:place.Vat", NeedsUpgrade(() => Send(new TaxedPlace(100))));
        Assert.Contains("command:place.Vat", NeedsUpgrade(() => Send(new TaxedPlace(100, Vat: 7))));
    }

    [Fact]
    public void A_command_of_an_old_client_gets_the_first_default()
    {
        Deploy(release => release.On((TaxedPlace place) => place.Vat));
        Deploy(release => release.On((RetaxedPlace place) => place.Vat));

        Assert.Equal((19, 21), (Send(new Place(1)), Send(new RetaxedPlace(1))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_timer_that_an_old_release_cannot_read_stays_pending(bool knowsType)
    {
        var fired = 0;
        Deploy(release => release.On((TaxedPlace _) => 0));
        Do(() => Machine.Later(new TaxedPlace(1, Vat: 7)));

        Deploy(knowsType ? release => release.On((Place _) => fired = -1) : _ => { });
        Fails(Tick);

        Deploy(release => release.On((RetaxedPlace place) => fired = place.Vat));
        ClockMs += 10_000;
        Tick();
        Assert.Equal((7, 0, 0), (fired, Pending.TimerCount, Pending.Failures.Count));
    }

    [Fact]
    public void A_query_can_change_in_any_way_and_an_old_node_ignores_no_value()
    {
        Deploy(release => release.Answers((LimitedFind find) => find.Limit));
        Deploy(release => release.Answers((RetypedFind _) => 0));
        Assert.Equal(0, Ask(new RetypedFind("")));
        Deploy(release => release.Answers((Find find) => find.Net));

        Fails(() => Ask(new LimitedFind(5)));
        Fails(() => Ask(new LimitedFind(5, Limit: 1)));
    }

    private sealed record Plain(decimal Net);

    private sealed record Taxed(decimal Net, decimal Vat = 19);

    private sealed record Retaxed(decimal Net, decimal Vat = 21);

    private sealed record OldTree(int Size, Plain? Main, RaftList<Plain> Lines, RaftMap<string, OldTree> Children);

    private sealed record NewTree(
        int Size, Taxed? Main, RaftList<Taxed> Lines, RaftMap<string, NewTree> Children, string? Note = null);

    private abstract record OldPayment(int Amount);

    [RaftType("card")]
    private sealed record OldCard(int Amount) : OldPayment(Amount);

    private abstract record NewPayment([RaftIndex] int Amount);

    [RaftType("card")]
    private sealed record NewCard(int Amount, string Brand = "") : NewPayment(Amount);

    [RaftType("cash")]
    private sealed record NewCash(int Amount) : NewPayment(Amount);

    [RaftType("place")]
    private sealed record Place(int Net) : IRaftCommand<int>;

    [RaftType("place")]
    private sealed record TaxedPlace(int Net, int Vat = 19) : IRaftCommand<int>;

    [RaftType("place")]
    private sealed record RetaxedPlace(int Net, int Vat = 21) : IRaftCommand<int>;

    [RaftType("find")]
    private sealed record Find(int Net) : IRaftQuery<int>;

    [RaftType("find")]
    private sealed record LimitedFind(int Net, int Limit = 50) : IRaftQuery<int>;

    [RaftType("find")]
    private sealed record RetypedFind(string Net) : IRaftQuery<int>;
}
