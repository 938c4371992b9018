using Raft.Actors.Threads;

namespace Raft.Specs.InProcess.Runtime.Threads;

public sealed class QueryLaneSpecs
{
    [Fact]
    public void Queries_beyond_the_width_wait_in_order_and_hold_up_no_other_kind()
    {
        var (lanes, running) = (new QueryLanes(width: 2), new Dictionary<string, Action>());
        foreach (var name in (string[])["report 1", "report 2", "report 3", "report 4", "count 1"])
            lanes.Start(name.Split(' ')[0], ended => running[name] = ended);
        Assert.Equal(["count 1", "report 1", "report 2"], running.Keys.Order());

        running.Remove("report 2", out var end);
        end!();

        Assert.Equal(["count 1", "report 1", "report 3"], running.Keys.Order());
    }
}
