using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>A repeated command never gets a default in the place of a value.</summary>
public sealed class EditedReplySpecs : TableBench
{
    [Fact]
    public void A_property_that_has_moved_into_a_nested_record_is_noticed()
    {
        Replies(new Flat(new(1), Vat: 7));
        Send(new Quote<Flat>("a"));

        Replies(new Nested(new(1)));

        Assert.Contains("it has Vat, and this release expects Price.Vat", Fails(() => Send(new Quote<Nested>("a"))));
    }

    [Fact]
    public void The_leader_supplies_a_default_that_the_callers_release_has_edited()
    {
        Replies(new Plain(1));
        Send(new Quote<Plain>("a"));

        Replies(new Taxed(2));

        Assert.Equal(new(1, 19), Send(new Quote<Retaxed>("a")));
    }

    private void Replies<T>(T reply) => Deploy(release => release.On((Quote<T> _) => reply));

    [RaftType("quote")]
    private sealed record Quote<T>([RaftOnce] string Id) : IRaftCommand<T>;

    private sealed record Plain(int Net);

    private sealed record Taxed(int Net, int Vat = 19);

    private sealed record Retaxed(int Net, int Vat = 21);

    private sealed record Flat(Plain Price, int Vat = 19);

    private sealed record Nested(Taxed Price);
}
