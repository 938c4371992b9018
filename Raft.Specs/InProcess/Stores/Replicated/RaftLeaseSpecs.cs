using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Raft.Actors.Configuration;
using Raft.Actors.Leases;

namespace Raft.Specs.InProcess.Stores.Replicated;

/// <summary>The leases of a Raft group: the common rules for leases, and more.</summary>
public sealed class RaftLeaseSpecs(SharedGroup shared)
    : LeaseContract, IClassFixture<SharedGroup>, IAsyncLifetime
{
    private const string Section =
        """
        lease-class = "Raft.Actors.Leases.RaftLease, Raft.Actors"
        group = shared
        heartbeat-timeout = 120s
        heartbeat-interval = 12s
        lease-operation-timeout = 20s
        """;

    public async Task InitializeAsync() => Assert.True(await shared.Group.Leadership.WaitUntilLeader(MaxWait));

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task The_lease_provider_of_Akka_creates_the_lease_from_its_configuration()
    {
        var config = ConfigurationFactory.ParseString($"akka.coordination.lease.raft {{ {Section} }}");
        using var system = ActorSystem.Create("elsewhere", config);
        var lease = LeaseProvider.Get(system).GetLease("door", "akka.coordination.lease.raft", "ana");

        var raft = Assert.IsType<RaftLease>(lease);
        var none = await Assert.ThrowsAnyAsync<LeaseException>(raft.Acquire);

        Assert.Same(lease, LeaseProvider.Get(system).GetLease("door", "akka.coordination.lease.raft", "ana"));
        Assert.StartsWith("the group shared does not run in this actor system", none.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_token_of_a_lease_increases_with_each_owner()
    {
        var (ana, bob) = ((RaftLease)LeaseOf("token", "ana"), (RaftLease)LeaseOf("token", "bob"));
        Assert.Null(ana.Token);
        await ana.Acquire();
        var first = ana.Token;
        await ana.Release();
        await bob.Acquire();

        Assert.Null(ana.Token);
        Assert.True(bob.Token > first);
    }

    [Fact]
    public async Task The_callback_is_not_called_if_another_owner_has_the_lease()
    {
        var (ana, twin, bob) = (LeaseOf("taken", "ana"), LeaseOf("taken", "ana"), LeaseOf("taken", "bob"));
        await ana.Acquire();
        await twin.Acquire();
        await twin.Release();
        Assert.True(await bob.Acquire());
        var calls = 0;

        Assert.False(await ana.Acquire(_ => calls++));

        Assert.Equal(0, calls);
    }

    [Fact]
    public async Task After_a_release_no_other_lease_of_the_owner_is_valid()
    {
        var (ana, twin, bob) = (LeaseOf("gate", "ana"), LeaseOf("gate", "ana"), LeaseOf("gate", "bob"));
        Assert.True(await ana.Acquire());

        Assert.True(await twin.Release());

        Assert.True(await bob.Acquire());
        Assert.False(ana.CheckLease());
    }

    [Fact]
    public async Task A_release_also_frees_a_lease_that_a_request_without_an_answer_acquired()
    {
        var (ana, twin, bob) = (LeaseOf("mute", "ana"), LeaseOf("mute", "ana"), LeaseOf("mute", "bob"));
        Assert.True(await ana.Acquire());
        Assert.True(await twin.Release());
        await shared.Containers.Lock("mute", "ana").TryAcquire(MaxWait);

        Assert.True(await ana.Release());

        Assert.True(await bob.Acquire());
    }

    [Fact]
    public async Task The_lease_is_the_lock_with_the_same_name()
    {
        await LeaseOf("visible", "ana").Acquire();

        Assert.Equal("ana", (await shared.Containers.Lock("visible").Holder()).Value!.Owner);
    }

    [Theory]
    [InlineData("group = \"\"", "akka.coordination.lease.raft.group")]
    [InlineData("nodes = [\"10.0.0.1:9101\"]", "akka.coordination.lease.raft.nodes")]
    [InlineData("max-clock-drift = 3", "akka.coordination.lease.raft.max-clock-drift")]
    public void An_invalid_setting_is_reported_by_name(string setting, string key)
    {
        var wrong = Assert.Throws<RaftConfigException>(
            () => new RaftLease(Settings("door", "ana", $"{Section}\n{setting}"), shared.System));

        Assert.Contains(key, wrong.Message, StringComparison.Ordinal);
    }

    protected override Lease LeaseOf(string name, string owner, bool runsOutSoon = false)
    {
        var soon = runsOutSoon ? "\nheartbeat-timeout = 6s, heartbeat-interval = 1s, lease-operation-timeout = 8s" : "";
        return new RaftLease(Settings(name, owner, Section + soon), shared.System);
    }

    protected override IAsyncDisposable LoseContact()
    {
        shared.Group.Suspend();
        return new Contact(shared);
    }

    private static LeaseSettings Settings(string name, string owner, string section) =>
        LeaseSettings.Create(ConfigurationFactory.ParseString(section), name, owner);

    private sealed class Contact(SharedGroup shared) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            shared.Group.Resume();
            Assert.True(await shared.Group.Leadership.WaitUntilLeader(MaxWait));
        }
    }
}
