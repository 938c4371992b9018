using Raft.Actors.Driver;

namespace Raft.AspNetCore;

/// <summary>
/// One client of a <see cref="NodeFeed"/>. It keeps the node's latest state and a bounded queue of news. So a slow
/// client misses news, but it uses little memory and never delays the node.
/// </summary>
internal sealed class FeedClient : IDisposable
{
    private const int MostNews = 256;

    private readonly Lock _gate = new();
    private readonly Queue<FeedNews> _news = new();
    private readonly SemaphoreSlim _hasNews = new(0, 1);
    private TurnRecord? _picture;
    private long _dropped;

    /// <summary>Adds the state and the news of a turn.</summary>
    public void Offer(TurnRecord picture, IReadOnlyList<FeedNews> news, long skipped)
    {
        lock (_gate)
        {
            _picture = picture;
            _dropped += skipped;
            foreach (var item in news)
            {
                _news.Enqueue(item);
                if (_news.Count <= MostNews)
                    continue;
                _news.Dequeue();
                _dropped++;
            }
            if (_hasNews.CurrentCount == 0)
                _hasNews.Release();
        }
    }

    /// <summary>Waits for an event, with a time limit.</summary>
    public Task<bool> Wait(TimeSpan timeout, CancellationToken cancel) => _hasNews.WaitAsync(timeout, cancel);

    /// <summary>Everything since the last call.</summary>
    public (TurnRecord? Picture, IReadOnlyList<FeedNews> News, long Dropped) Take()
    {
        lock (_gate)
        {
            var taken = (_picture, (IReadOnlyList<FeedNews>)[.. _news], _dropped);
            (_picture, _dropped) = (null, 0);
            _news.Clear();
            return taken;
        }
    }

    public void Dispose() => _hasNews.Dispose();
}
