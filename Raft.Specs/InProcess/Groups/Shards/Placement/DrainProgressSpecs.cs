using Raft.AspNetCore;
using Raft.Host.Cli;

namespace Raft.Specs.InProcess.Groups.Shards.Placement;

/// <summary>How long <c>raft remove</c> waits for a drain.</summary>
public sealed class DrainProgressSpecs
{
    private readonly DrainProgress _drain = new("n3");

    [Fact]
    public void A_drain_succeeds_if_its_host_stops_meanwhile()
    {
        Assert.Equal("waits", At(1, With(PlacedHostBody.Draining, 3)));
        Assert.Equal("waits", At(25, With(PlacedHostBody.GivenUp, 2)));
        Assert.Equal("waits", At(50, With(PlacedHostBody.GivenUp, 2)));
        Assert.StartsWith("n3 has 2 replicas, and is silent", _drain.Text);

        Assert.Equal("done", At(51, With(PlacedHostBody.GivenUp, 0) with { Hosts = [] }));
    }

    [Fact]
    public void A_copy_may_take_any_time()
    {
        Assert.Equal("waits", At(1, With(PlacedHostBody.Draining, 1)));
        Assert.Equal("waits", At(3600, With(PlacedHostBody.Draining, 1)));
        Assert.Equal("done", At(3601, With(PlacedHostBody.Drained, 0)));
    }

    [Theory]
    [InlineData(PlacedHostBody.Draining, PlacementBody.Blocked)]
    [InlineData(PlacedHostBody.GivenUp, "working")]
    [InlineData(null, null)]
    public void A_drain_that_stands_still_ends_the_command(string? host, string? state)
    {
        var still = host is null ? null : With(host, 3) with { State = state! };
        At(1, With(PlacedHostBody.Draining, 3));

        Assert.Equal("waits", At(31, still));
        Assert.Equal("stuck", At(32, still));
    }

    private static PlacementBody With(string state, int replicas) =>
        new(3, "working", "Moves bank-1", [new("n3", "n3:1", "", state, replicas, 0, null, null)], []);

    private string At(int second, PlacementBody? placement)
    {
        _drain.Update(placement, TimeSpan.FromSeconds(second));
        return _drain.IsDone ? "done" : _drain.IsStuck ? "stuck" : "waits";
    }
}
