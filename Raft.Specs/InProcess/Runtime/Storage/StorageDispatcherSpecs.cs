using Akka.Actor;
using Raft.Actors;

namespace Raft.Specs.InProcess.Runtime.Storage;

public sealed class StorageDispatcherSpecs
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_plug_in_that_waits_for_the_disk_does_not_delay_the_other_one()
    {
        using var system = ActorSystem.Create("disk", RaftSettings.DefaultConfig());
        using var disk = new ManualResetEventSlim();
        var props = Props.Create(() => new Plugin(disk)).WithDispatcher("raft.journal-dispatcher");
        var (snapshots, journal) = (system.ActorOf(props), system.ActorOf(props));
        var stored = snapshots.Ask<string>("slow", MaxWait);

        for (var i = 0; i < 100; i++)
            Assert.Equal("done", await journal.Ask<string>("fast", MaxWait));
        Assert.False(stored.IsCompleted);
        disk.Set();

        Assert.Equal("done", await stored);
    }

    private sealed class Plugin(ManualResetEventSlim disk) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is "slow" && !disk.Wait(MaxWait))
                throw new TimeoutException("the disk never answered");
            Sender.Tell("done");
        }
    }
}
