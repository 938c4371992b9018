using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Handling;

/// <summary>No caller takes a default for a stored value, or a number for one in another unit.</summary>
public sealed class ReplyShapeSpecs : TableBench
{
    [Fact]
    public void A_caller_that_is_ahead_gets_its_default_only_where_that_is_the_stored_value()
    {
        Load(Serve<Taxed>(), 2, key => new(key, key == 1 ? 19 : 7));
        Serve<Plain>();

        Assert.Equal((new(1), new(1)), (Ask(new Show<Taxed>(1)), Send(new Open<Taxed>(1))));
        Assert.Contains("a row has a value in items.Vat", Fails(() => Ask(new Show<Taxed>(2))));
        NeedsUpgrade(() => Send(new Open<Taxed>(2)));
        NeedsUpgrade(() => Send(new Open<Retaxed>(1)));
        Assert.Equal(new(2), Send(new Open<Plain>(2)));
    }

    [Fact]
    public void Of_the_properties_that_are_not_stored_only_a_null_may_be_missing()
    {
        Load(Serve<Plain>(), 1, key => new(key));

        Assert.Equal(new(1), Ask(new Show<Noted>(1)));
        Assert.Contains("expects Vat", Fails(() => Ask(new Show<Taxed>(1))));
        Assert.Contains("expects Net as Decimal", Fails(() => Ask(new Show<Exact>(1))));
    }

    [Fact]
    public void A_node_asks_once_for_a_shape_that_it_does_not_know()
    {
        Load(Serve<Plain>(), 1, key => new(key));
        var brief = RequestShapes.Of(TypedBytes.ForStorable(null).Format!, typeof(Open<Noted>), typeof(Noted))
            .Mark(BytesOf(new Open<Noted>(1)), describes: false);

        Assert.Equal(RequestShapes.Undescribed, NeedsUpgrade(() => Commit(brief)));
        Send(new Open<Noted>(1));

        Assert.Null(Append(brief).Failure);
    }

    [Fact]
    public void A_release_that_changes_a_type_in_a_reply_under_the_same_name_is_refused()
    {
        Replies(new Plain(1));
        FinishChores();

        Replies(new Wide(1));
        Assert.Null(Engine.Mismatch);
        Replies(new Exact(1));

        Assert.StartsWith("In the reply to 'command:quote', Net was Int64", Engine.Mismatch);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_repetition_notices_a_property_that_has_moved_into_a_nested_record(bool sendsShapes)
    {
        SendsShapes = sendsShapes;
        Replies(new Flat(new(1), Vat: 7));
        Send(new Quote<Flat>("a"));

        Replies(new Nested(new(1)));

        Assert.Contains("expects Price.Vat, and the reply has Vat", Fails(() => Send(new Quote<Nested>("a"))));
    }

    [Fact]
    public void A_repetition_gets_the_whole_first_reply_from_a_leader_that_knows_less()
    {
        Replies(new Taxed(1, 7));
        Send(new Quote<Taxed>("a"));

        Replies(new Plain(2));

        Assert.Equal(new(1, 7), Send(new Quote<Taxed>("a")));
    }

    [Fact]
    public void A_repetition_gets_a_default_in_an_old_leaders_reply_only_if_its_row_had_that()
    {
        Quotes<Plain>();
        Load(Quotes<Taxed>(), 2, key => new(key, key == 1 ? 19 : 7));
        Quotes<Plain>();
        Send(new Quote<Plain>("1"));
        Send(new Quote<Plain>("2"));

        Quotes<Taxed>();

        Assert.Equal(new(1, 19), Send(new Quote<Taxed>("1")));
        Assert.Contains("expects Vat", Fails(() => Send(new Quote<Taxed>("2"))));

        RaftTable<int, T> Quotes<T>()
            where T : notnull =>
            Deploy<T>((release, items) => release.On((Quote<T> quote) => items[quote.Id == "1" ? 1 : 2]));
    }

    [Fact]
    public void A_command_that_replaces_another_shares_its_ids_with_it_also_after_a_rollback()
    {
        Replies(1);
        Send(new Quote<int>("a"));
        Replies(1, release => release.On((Silent _) => 2));
        Assert.Contains("[RaftOnce(Continues = \"quote\")]", Engine.Mismatch);

        Replies(1, release => release.On((Continuing _) => 2));
        Assert.Contains("already applied", Fails(() => Send(new Continuing("a"))));
        Assert.Equal((2, 2), (Send(new Continuing("b")), Send(new Continuing("b"))));

        Replies(1);
        Assert.Contains("already applied", Fails(() => Send(new Quote<int>("b"))));
    }

    private void Replies<T>(T reply, Action<OpenTables>? more = null) => Deploy(release =>
    {
        release.On((Quote<T> _) => reply);
        more?.Invoke(release);
    });

    private RaftTable<int, T> Serve<T>()
        where T : notnull => Deploy<T>((release, items) =>
        {
            release.On((Open<T> open) => items[open.Key]);
            release.Answers((Show<T> show) => items[show.Key]);
        });

    [RaftType("open")]
    private sealed record Open<T>(int Key) : IRaftCommand<T>;

    [RaftType("show")]
    private sealed record Show<T>(int Key) : IRaftQuery<T>;

    [RaftType("quote")]
    private sealed record Quote<T>([RaftOnce] string Id) : IRaftCommand<T>;

    [RaftType("quote-2")]
    private sealed record Silent([RaftOnce] string Id) : IRaftCommand<int>;

    [RaftType("quote-2")]
    private sealed record Continuing([RaftOnce(Continues = "quote")] string Id) : IRaftCommand<int>;

    private sealed record Plain(int Net);

    private sealed record Wide(long? Net);

    private sealed record Exact(decimal Net);

    private sealed record Noted(int Net, string? Note = null);

    private sealed record Taxed(int Net, int Vat = 19);

    private sealed record Retaxed(int Net, int Vat = 21);

    private sealed record Flat(Plain Price, int Vat = 19);

    private sealed record Nested(Taxed Price);
}
