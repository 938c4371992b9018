using System.Diagnostics;
using Conduit;
using Raft.Actors.Machines;

namespace Raft.Specs.Tools.Measure;

/// <summary>What is measured, in the order of a round.</summary>
internal enum ConduitTask
{
    TagPage,
    Offset,
    Feed,
    Rename,
    RenameBesideWriters,
    Delete,
    DeleteBesideWriters,
}

/// <summary>The time of a task.</summary>
/// <param name="Ms">That of a job, or the median of many reads.</param>
/// <param name="Result">A list, on which both sides must agree.</param>
/// <param name="UsualRate">The writes per second of the other callers before and after the job, or 0.</param>
/// <param name="Share">The part of that rate which they keep during the job.</param>
internal sealed record ConduitTime(double Ms, string Result, double UsualRate = 0, double Share = 0);

/// <summary>The calls of Conduit's routes to a database, and how they are timed.</summary>
internal abstract class ConduitCalls(ConduitData data)
{
    private const int Writers = 64;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);

    public Task<ConduitTime> Time(ConduitTask task)
    {
        const string Tag = ConduitData.PopularTag, OtherTag = "net";
        var all = new ListArticles(ConduitData.Me);
        return task switch
        {
            ConduitTask.TagPage => TimeList(all with { Tag = Tag }),
            ConduitTask.Offset => TimeList(all with { Offset = data.Offset }),
            ConduitTask.Feed => TimeList(all with { IsFeed = true }),
            ConduitTask.Rename => TimeJob(() => Rename(Tag, OtherTag), all with { Tag = OtherTag }),
            ConduitTask.RenameBesideWriters => TimeBesideWriters(() => Rename(OtherTag, Tag), all with { Tag = Tag }),
            ConduitTask.Delete => TimeJob(() => Delete(ConduitData.NameOf(0)), all),
            _ => TimeBesideWriters(() => Delete(ConduitData.NameOf(1)), all),
        };
    }

    protected abstract Task<RaftOffsetPage<ArticleView>> List(ListArticles list);

    protected abstract Task Write(AddComment comment);

    protected abstract Task Rename(string from, string to);

    protected abstract Task Delete(string user);

    /// <summary>The first half of the calls is for the JIT compiler and the caches.</summary>
    private async Task<ConduitTime> TimeList(ListArticles list)
    {
        List<double> times = [];
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < 2 * Period;)
        {
            var began = clock.Elapsed;
            await List(list);
            times.Add((clock.Elapsed - began).TotalMilliseconds);
        }

        var later = times[(times.Count / 2)..];
        return new(later.Order().ElementAt(later.Count / 2), await Describe(list));
    }

    private async Task<ConduitTime> TimeJob(Func<Task> job, ListArticles check)
    {
        var clock = Stopwatch.StartNew();
        await job();
        return new(clock.Elapsed.TotalMilliseconds, await Describe(check));
    }

    private async Task<ConduitTime> TimeBesideWriters(Func<Task> job, ListArticles check)
    {
        using var end = new CancellationTokenSource();
        var written = 0L;
        var writers = Task.WhenAll(Enumerable.Range(0, Writers).Select(_ => Task.Run(async () =>
        {
            for (; !end.IsCancellationRequested; Interlocked.Increment(ref written))
                await Write(data.AnyComment());
        })));
        await Task.Delay(2 * Period);           // for the JIT compiler
        var before = await During(() => Task.Delay(Period));
        var (ms, rate) = await During(job);
        var usual = (before.Rate + (await During(() => Task.Delay(Period))).Rate) / 2;
        await end.CancelAsync();
        await writers;
        return new(ms, await Describe(check), usual, rate / usual);

        async Task<(double Ms, double Rate)> During(Func<Task> work)
        {
            var (clock, first) = (Stopwatch.StartNew(), Interlocked.Read(ref written));
            await work();
            var (time, count) = (clock.Elapsed, Interlocked.Read(ref written) - first);
            return (time.TotalMilliseconds, count / time.TotalSeconds);
        }
    }

    private async Task<string> Describe(ListArticles list)
    {
        var page = await List(list);
        var articles = page.Items.Select(one =>
            $"{one.Slug} {string.Join(',', one.TagList)} {one.FavoritesCount} {one.Favorited} {one.Author}");
        return $"{page.Total}: {string.Join("; ", articles)}";
    }
}
