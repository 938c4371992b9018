using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>The default of a parameter counts in any constructor.</summary>
public sealed class DeclaredDefaultSpecs : TableBench
{
    [Fact]
    public void A_record_with_a_second_constructor_gains_properties()
    {
        Load(Deploy<Order>(), 1, _ => new("DE"));

        var items = Deploy<Twice>();

        Assert.Equal(new("DE", 5, null), Read(() => items[1]));
    }

    [Fact]
    public void A_base_record_gains_a_property()
    {
        Load(Deploy<Order>(), 1, _ => new("DE"));

        var items = Deploy<Derived>();

        Assert.Equal(5, Read(() => items[1].Fee));
    }

    [Fact]
    public void The_primary_constructor_wins_over_a_longer_one()
    {
        Load(Deploy<Order>(), 1, _ => new("DE"));

        var items = Deploy<Helped>();

        Assert.Equal(0, Read(() => items[1].Fee));
    }

    [Fact]
    public void Another_constructor_does_not_speak_for_one_that_lacks_the_parameter()
    {
        Load(Deploy<Order>(), 1, _ => new("DE"));

        Deploy<Initialized>();

        Assert.Contains("items.Fee", Engine.Mismatch);
    }

    [Fact]
    public void An_older_command_gets_the_declared_default_and_not_what_another_constructor_passes()
    {
        Deploy(release => release.On((Pay _) => 0));
        Deploy(release => release.On((ChainedPay pay) => pay.Fee));

        Assert.Equal(5, Send(new Pay("DE")));
    }

    [Fact]
    public void The_reply_of_an_older_leader_gets_it_too()
    {
        var read = JsonFormat.OfStorable(null)
            .Read("", """{"Country":"DE"}"""u8.ToArray(), typeof(Twice), isReply: true, out _);

        Assert.Equal(new Twice("DE", 5, null), read.Value);
    }

    [Fact]
    public void A_request_id_with_such_a_default_still_starts()
    {
        Deploy(release => release.On((Once _) => 7));

        Assert.Equal(7, Send(new Once(Guid.AllBitsSet)));
    }

    [Fact]
    public void A_default_that_only_this_version_finds_lets_no_index_lock_out_a_running_release()
    {
        Deploy<Coded>();

        Deploy<Defaulted>();

        Assert.Equal(TableFit.Fits, Engine.Fit);
    }

    private sealed record Order(string Country);

    private sealed record Coded(string Country, [RaftIndex(Unique = true)] int Code = 0);

    private sealed record Defaulted(string Country = "DE")
    {
        public Defaulted(int code)
            : this($"{code}")
        {
        }
    }

    private sealed record Twice(string Country, decimal Fee = 5, string? Note = null)
    {
        public Twice(int code)
            : this($"{code}")
        {
        }
    }

    private sealed record Helped(string Country, int Fee = 0)
    {
        public Helped(char first, char second, int fee = 5)
            : this($"{first}{second}", fee)
        {
        }
    }

    private sealed record Initialized(string Country)
    {
        public Initialized(char first, char second, int fee = 5)
            : this($"{first}{second}") => Fee = fee;

        public int Fee { get; init; }
    }

    private abstract record Base(decimal Fee = 5);

    private sealed record Derived(string Country) : Base;

    [RaftType("pay")]
    private sealed record Pay(string Country) : IRaftCommand<int>;

    [RaftType("pay")]
    private sealed record ChainedPay(string Country, int Fee = 5) : IRaftCommand<int>
    {
        public ChainedPay()
            : this("", 7)
        {
        }
    }

    [RaftType("once")]
    private sealed record Once([RaftOnce] Guid Id = default) : IRaftCommand<int>
    {
        public Once(string id)
            : this(Guid.Parse(id))
        {
        }
    }
}
