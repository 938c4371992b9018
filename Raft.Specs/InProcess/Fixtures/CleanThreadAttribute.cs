using System.Reflection;
using Akka.Actor;
using Akka.Actor.Internal;
using Akka.TestKit;
using Xunit.Sdk;

[assembly: Raft.Specs.CleanThread]

namespace Raft.Specs;

/// <summary>
/// Akka's TestKit makes its test actor the current actor of a thread, and never takes that back. xunit's threads are
/// those of the pool, so later code of any spec would seem to run inside that actor. This attribute of all specs takes
/// the actor from a thread whenever the thread leaves its spec, also at an <c>await</c>.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class CleanThreadAttribute : BeforeAfterTestAttribute
{
    private static readonly AsyncLocal<Owner?> Running = new(Switched);

    public override void Before(MethodInfo methodUnderTest)
    {
        if (!typeof(TestKitBase).IsAssignableFrom(methodUnderTest.ReflectedType))
            InternalCurrentActorCellKeeper.Current = null;
        else if (InternalCurrentActorCellKeeper.Current is { } cell)
            Running.Value = new Owner(cell, Thread.CurrentThread);
    }

    private static void Switched(AsyncLocalValueChangedArgs<Owner?> change)
    {
        if (change.PreviousValue is { } left && InternalCurrentActorCellKeeper.Current == left.Cell)
            InternalCurrentActorCellKeeper.Current = null;
        // A spec's thread can run a callback of other code, and then continue with the spec.
        if (change.CurrentValue is { } entered && entered.Thread == Thread.CurrentThread)
            InternalCurrentActorCellKeeper.Current ??= entered.Cell;
    }

    private sealed record Owner(ActorCell Cell, Thread Thread);
}
