using System.Collections.Concurrent;
using System.Diagnostics;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>
/// Records the activities of one trace, which the spec starts. It ignores all others, so specs that run at the same
/// time are not affected.
/// </summary>
internal sealed class TraceListener : IDisposable
{
    private readonly ActivityListener _listener;
    private readonly ConcurrentQueue<Activity> _ended = new();

    public TraceListener(params string[] sources)
    {
        Trace = ActivityTraceId.CreateRandom();
        Root = ActivitySpanId.CreateRandom();
        _listener = new ActivityListener
        {
            ShouldListenTo = source => sources.Contains(source.Name),
            Sample = (ref ActivityCreationOptions<ActivityContext> options) => options.TraceId == Trace
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            // .NET reports the activities of all listeners to each of them.
            ActivityStopped = activity =>
            {
                if (activity.TraceId == Trace)
                    _ended.Enqueue(activity);
            },
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public ActivityTraceId Trace { get; }

    /// <summary>The span of the caller.</summary>
    public ActivitySpanId Root { get; }

    /// <summary>The value of the header <c>traceparent</c>.</summary>
    public string TraceParent => $"00-{Trace}-{Root}-01";

    /// <summary>The activities that have ended.</summary>
    public IReadOnlyList<Activity> Ended => [.. _ended];

    public void Dispose() => _listener.Dispose();
}
