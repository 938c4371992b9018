using System.Threading.Channels;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Host.Nodes;

namespace Raft.Host.Course;

/// <summary>
/// Prints the lines of a course's own program on a node's console, in place of the usual lines
/// (<c>raft.host.log.style</c>). The node does not wait for its console: if too many turns wait, the oldest are
/// dropped.
/// </summary>
/// <param name="log">The console.</param>
internal abstract class CourseConsole(NodeLog log) : INodeObserver, IAsyncDisposable
{
    private const int MostTurns = 1000;

    private readonly Channel<TurnRecord> _turns = Channel.CreateBounded<TurnRecord>(
        new BoundedChannelOptions(MostTurns) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true });

    private readonly CancellationTokenSource _ending = new();
    private INodeObserver? _next;
    private Task _writing = Task.CompletedTask;

    public bool IsWatched => true;

    /// <summary>Adds this console to the observers of a node.</summary>
    public NodeSetup Watch(NodeSetup setup)
    {
        _next = setup.Observer;
        return setup with { Observer = this };
    }

    /// <summary>Begins to print when the node has recovered.</summary>
    /// <param name="getState">Returns the current state of the node; null while it does not answer.</param>
    public void Begin(Func<CancellationToken, Task<TurnRecord?>> getState) => _writing = Task.Run(async () =>
    {
        TurnRecord? before;
        while ((before = await getState(_ending.Token)) is null)
        {
            // Each call waits up to its own time limit.
        }
        if (_turns.Reader.TryPeek(out var first))
            before = first;                     // on a slow machine the state is already later than the first turns
        foreach (var line in Recovered(before))
            log.Plain(line);
        await foreach (var now in _turns.Reader.ReadAllAsync(_ending.Token))
        {
            foreach (var line in Turned(before, now))
                log.Plain(line);
            before = now;
        }
    });

    public void TurnEnded(TurnRecord picture)
    {
        if (_next is { IsWatched: true } next)
            next.TurnEnded(picture);
        _turns.Writer.TryWrite(picture);
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        try
        {
            await _writing;
        }
        catch (OperationCanceledException)
        {
            // This is the normal end.
        }
        _ending.Dispose();
    }

    /// <summary>The first lines.</summary>
    /// <param name="node">The node when it has recovered.</param>
    protected abstract IEnumerable<string> Recovered(TurnRecord node);

    /// <summary>The lines of a turn.</summary>
    /// <param name="before">The node before it.</param>
    /// <param name="now">The node after it.</param>
    protected abstract IEnumerable<string> Turned(TurnRecord before, TurnRecord now);
}
