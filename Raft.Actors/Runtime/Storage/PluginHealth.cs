using Akka.Actor;
using Akka.Persistence;

namespace Raft.Actors.Storage;

/// <summary>
/// Answers the health checks of Akka.Persistence. They are in a class of their own, because older versions of Akka.NET
/// do not have them.
/// </summary>
internal static class PluginHealth
{
    /// <summary>Answers a health check. Returns whether the message was one.</summary>
    /// <param name="message">The message.</param>
    /// <param name="sender">Gets the answer.</param>
    /// <param name="self">The plug-in.</param>
    /// <param name="read">Reads something from the plug-in's file.</param>
    public static bool Answer(object message, IActorRef sender, IActorRef self, Action read)
    {
        if (message is CheckJournalHealth)
            sender.Tell(new JournalHealthCheckResponse(Check(read)), self);
        else if (message is CheckSnapshotStoreHealth)
            sender.Tell(new SnapshotStoreHealthCheckResponse(Check(read)), self);
        else
            return false;
        return true;
    }

    private static PersistenceHealthCheckResult Check(Action read)
    {
        try
        {
            read();
            return new PersistenceHealthCheckResult(PersistenceHealthStatus.Healthy);
        }
        catch (Exception e)
        {
            return new PersistenceHealthCheckResult(PersistenceHealthStatus.Unhealthy, e.Message, e);
        }
    }
}
