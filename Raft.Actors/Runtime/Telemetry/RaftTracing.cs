using System.Diagnostics;

namespace Raft.Actors.Tracing;

/// <summary>
/// The traces of requests through a group, as activities of the source <see cref="SourceName"/>, for OpenTelemetry or
/// <c>dotnet-trace</c>. Nodes send each other a W3C traceparent, but only for recorded requests. Without a listener
/// there are no activities.
/// </summary>
internal static class RaftTracing
{
    /// <summary>The source's name.</summary>
    public const string SourceName = "Raft.Actors";

    private static readonly ActivitySource Source = new(SourceName);

    /// <summary>Whether there is a listener.</summary>
    internal static bool HasListeners => Source.HasListeners();

    /// <summary>
    /// Starts the activity of a caller's request. Its parent is the caller's current activity. It ends with the answer.
    /// </summary>
    internal static Activity? StartRequest(string what)
    {
        var activity = Source.StartActivity("raft.request", ActivityKind.Client);
        activity?.SetTag("raft.request.type", what);
        return activity;
    }

    /// <summary>
    /// Starts an activity without changing <see cref="Activity.Current"/>, because the work of an actor is not nested
    /// like the calls of a thread.
    /// </summary>
    internal static Activity? Start(string name, ActivityKind kind, ActivityContext parent)
    {
        var before = Activity.Current;
        var activity = Source.StartActivity(name, kind, parent);
        Activity.Current = before;
        return activity;
    }

    /// <summary>Ends an activity without changing <see cref="Activity.Current"/>.</summary>
    internal static void Stop(Activity activity)
    {
        var before = Activity.Current;
        activity.Stop();
        Activity.Current = before;
    }

    /// <summary>The traceparent for another node, or null if the activity is not recorded.</summary>
    internal static string? ParentOf(Activity? activity) => activity is { Recorded: true } ? activity.Id : null;
}
