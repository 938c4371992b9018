using System.Globalization;
using Raft.Actors.Timing;

namespace Raft.Specs.InProcess.Stores.Replicated;

/// <summary>The clock of leases and locks.</summary>
public sealed class MachineClockSpecs
{
    /// <summary>
    /// The first number of /proc/uptime counts the time in which the machine was suspended. Where it never was, this
    /// spec cannot tell the clocks apart: <c>unshare --time --boottime 100000 --fork</c> runs it with another start.
    /// </summary>
    [Fact]
    public void On_Linux_it_counts_the_time_in_which_the_machine_was_suspended()
    {
        if (!OperatingSystem.IsLinux())
            return;
        var before = MachineClock.Instance.Now;
        var uptime = double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);
        var after = MachineClock.Instance.Now;

        Assert.InRange(uptime, before.TotalSeconds - 0.1, after.TotalSeconds + 0.1);
    }

    [Fact]
    public void It_never_runs_backwards_and_its_timestamps_have_its_frequency()
    {
        var (clock, last) = (MachineClock.Instance, TimeSpan.Zero);
        for (var i = 0; i < 10_000; i++)
        {
            var now = clock.Now;
            Assert.True(now >= last);
            last = now;
        }

        var began = clock.GetTimestamp();
        Thread.SpinWait(100_000);
        Assert.InRange(clock.GetElapsedTime(began), TimeSpan.FromTicks(1), TimeSpan.FromMinutes(1));
    }
}
