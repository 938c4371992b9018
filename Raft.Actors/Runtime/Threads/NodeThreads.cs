using Akka.Actor;
using Akka.Dispatch;
using Raft.Actors.Configuration;

namespace Raft.Actors.Threads;

/// <summary>Decides where the nodes of an actor system run: see <c>raft.use-dispatcher</c>.</summary>
internal static class NodeThreads
{
    /// <summary>The dispatcher with their own threads.</summary>
    public const string Own = "raft.group-dispatcher";

    /// <summary>Whether they have threads of their own.</summary>
    public static bool AreOwn(ActorSystem system) => DispatcherOf(system) == Own;

    /// <summary>The path of their dispatcher. A deployment of a node's actor overrides it.</summary>
    public static string DispatcherOf(ActorSystem system)
    {
        var config = system.Settings.Config;
        if (config.Section("raft")?.GetString("use-dispatcher", null) is { } chosen
            && !chosen.Equals("auto", StringComparison.OrdinalIgnoreCase))
            return chosen;
        var shared = config.Section(Dispatchers.DefaultDispatcherId)!;
        return system.Scheduler is HashedWheelTimerScheduler && shared.GetString("type") == "Dispatcher"
            && shared.GetString("executor") == "default-executor"
            ? Own
            : Dispatchers.DefaultDispatcherId;
    }
}
