using System.Reflection;
using Akka.Actor;
using Akka.Actor.Internal;
using Akka.TestKit.Xunit2;

namespace Raft.Specs.InProcess.Fixtures;

/// <summary>A spec with Akka's TestKit leaves nothing on its thread.</summary>
public sealed class CleanThreadSpecs
{
    private static readonly MethodInfo OfTestKit = typeof(TestKit).GetMethod(nameof(TestKit.Dispose))!;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_test_actor_stays_on_the_thread_after_an_await_only_without_the_attribute(bool isUsed)
    {
        var (gate, left) = (new TaskCompletionSource(), default(ActorCell));
        var spec = Task.CompletedTask;
        var thread = new Thread(() =>
        {
            spec = RunAsXunit(isUsed, gate.Task);
            left = InternalCurrentActorCellKeeper.Current;
        });

        thread.Start();
        thread.Join();
        gate.SetResult();
        await spec;

        Assert.Equal(isUsed, left is null);
    }

    private static async Task RunAsXunit(bool isUsed, Task gate)
    {
        var outside = ExecutionContext.Capture()!;
        using var kit = new TestKit();
        if (isUsed)
            typeof(CleanThreadSpecs).Assembly.GetCustomAttribute<CleanThreadAttribute>()!.Before(OfTestKit);
        ExecutionContext.Run(outside, _ => { }, null);
        Assert.Equal(kit.TestActor, ActorCell.GetCurrentSelfOrNoSender());
        await gate;
    }
}
