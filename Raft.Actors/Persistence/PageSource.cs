using Akka.Streams;
using Akka.Streams.Stage;
using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// A query as a stream. It has one page in memory, and reads the next when that one is used up. So it follows the
/// demand, and needs none to complete.
/// </summary>
internal sealed class PageSource<T>(Func<QueryCursor> open, Func<PageItem, IEnumerable<T>> elementsOf)
    : GraphStage<SourceShape<T>>
{
    public override SourceShape<T> Shape { get; } = new(new Outlet<T>("RaftReadJournal.out"));

    protected override GraphStageLogic CreateLogic(Attributes inheritedAttributes) =>
        new Logic(Shape, open, elementsOf);

    private sealed class Logic : OutGraphStageLogic
    {
        private readonly Outlet<T> _out;
        private readonly Func<QueryCursor> _open;
        private readonly Func<PageItem, IEnumerable<T>> _elementsOf;
        private QueryCursor? _cursor;
        private IEnumerator<T>? _ready;         // its current element is the next one

        public Logic(SourceShape<T> shape, Func<QueryCursor> open, Func<PageItem, IEnumerable<T>> elementsOf)
            : base(shape)
        {
            (_out, _open, _elementsOf) = (shape.Outlet, open, elementsOf);
            SetHandler(_out, this);
        }

        public override void PreStart()
        {
            _cursor = _open();
            Advance();
        }

        public override void PostStop() => _cursor?.Dispose();

        public override void OnPull()
        {
            if (_ready is null)
                return;
            Push(_out, _ready.Current);
            Advance();
        }

        private void Advance()
        {
            if (_ready?.MoveNext() == true)
                return;
            _ready = null;
            _cursor!.Next().ContinueWith(
                GetAsyncCallback<Task<IReadOnlyList<PageItem>?>>(Arrived), CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.NotOnCanceled,
                TaskScheduler.Default);
        }

        private void Arrived(Task<IReadOnlyList<PageItem>?> page)
        {
            if (page.GetAwaiter().GetResult() is not { } items)
            {
                CompleteStage();
                return;
            }

            _ready = items.SelectMany(_elementsOf).GetEnumerator();
            Advance();
            if (IsAvailable(_out))
                OnPull();
        }
    }
}
