using System.Runtime.CompilerServices;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

internal enum ForumRelease
{
    /// <summary>It has no index, reference or job.</summary>
    Plain,
    WithJobs,

    /// <summary>The same, with a migration of the posts.</summary>
    Migrating,
}

/// <summary>What a job does with each row, beside counting its visit.</summary>
internal enum SweepAction
{
    Raise,
    Lower,
    Retag,
    Move,
    Remove,
}

/// <summary>A job for the posts in one of seven ranges. Its token tells it from other jobs.</summary>
[RaftType("sweep")]
internal sealed record Sweep(int Token, int Range, SweepAction Action) : IRaftJob
{
    public const int Ranges = 7;

    public bool Includes(int key, ForumReleases.Post post) => Range switch
    {
        0 => post.Tags.Contains("a"),
        1 or 5 => post.Tags.Any(tag => tag != "a"),
        2 => post.Rank == 2,
        3 => post.Rank < 7,
        _ => key >= 3,
    };
}

/// <summary>Users with their posts, and replies that refer to both and to each other.</summary>
internal sealed class ForumReleases : RaftTableMachine
{
    /// <summary>A job fails at a post with this rank.</summary>
    public const int Poison = 13;

    public ForumReleases(ForumRelease release)
    {
        Release = release;
        Users = Table<int, bool>("users");
        var visits = Table<(int Token, int Key), int>("visits");
        Command((OpenTables.Act _) => Code.Value!());
        if (release == ForumRelease.Plain)
        {
            var (plain, loose) = (Table<int, PlainPost>("posts"), Table<int, PlainReply>("replies"));
            (SetPost, RemovePost) = ((key, row) => plain.Set(key, new(row.Author, row.Rank, row.Tags)), plain.Remove);
            SetReply = (key, row) => loose.Set(key, new(row.Post, row.Author, row.Answers, row.Pinned));
            return;
        }

        var (posts, replies) = (Posts = Table<int, Post>("posts"), Table<int, Reply>("replies"));
        (SetPost, RemovePost, SetReply) = (posts.Set, posts.Remove, replies.Set);
        if (release == ForumRelease.Migrating)
            Migrate(2, posts, (Post old) => old, post => post);
        Job((Sweep job) => RangeOf(job, posts), (job, key, post) =>
        {
            visits.Set((job.Token, key), visits.GetValueOrDefault((job.Token, key)) + 1);
            if (post.Rank == Poison)
                throw new CommandFailedException("poison");
            if (job.Action is SweepAction.Raise or SweepAction.Lower)
                posts.Set(key, post with { Rank = post.Rank + (job.Action == SweepAction.Raise ? 2 : -2) });
            else if (job.Action == SweepAction.Retag)
                posts.Set(key, post with { Tags = post.Tags.Remove("b").Add("c") });
            else if (posts.Remove(key) && job.Action == SweepAction.Move && !posts.ContainsKey(key + 2))
            {
                // It counts as visited, so that a visit shows as a second one.
                posts.Set(key + 2, post);
                visits.Set((job.Token, key + 2), 1);
            }
        });
    }

    public ForumRelease Release { get; }

    public StrongBox<Action> Code { get; } = new();

    public RaftTable<int, bool> Users { get; }

    /// <summary>Null in the plain release.</summary>
    public RaftTable<int, Post>? Posts { get; }

    public Action<int, Post> SetPost { get; }

    public Func<int, bool> RemovePost { get; }

    public Action<int, Reply> SetReply { get; }

    public RaftJob Start(Sweep job) => StartJob(job);

    public RaftJob RemoveUser(int key) => StartRemoval(Users, key);

    /// <summary>The ranges have different bounds, so all get the same type here.</summary>
    private static TableRange<int, RaftItem<int, Post>> RangeOf(Sweep job, RaftTable<int, Post> posts)
    {
        var scan = job.Range switch
        {
            0 => ScanOf(posts.Seek(post => post.Tags).At("a")),
            1 => ScanOf(posts.Seek(post => post.Tags).After("a")),
            2 => ScanOf(posts.Seek(post => post.Rank).At(2)),
            3 => ScanOf(posts.Seek(post => post.Rank).Before(7)),
            4 => ScanOf(posts.Seek().From(3)),
            5 => ScanOf(posts.Seek(post => post.Tags).After("a").Descending()),
            _ => ScanOf(posts.Seek().From(3).Descending()),
        };
        return new(scan, (from, position) => from.ItemAt<int, Post>(position));

        static TableScan ScanOf<T>(RaftRange<T, RaftItem<int, Post>> range) =>
            ((TableRange<T, RaftItem<int, Post>>)range).Scan;
    }

    internal sealed record Post(
        [RaftReferences("users", OnDelete = OnDelete.Cascade)] int Author, [RaftIndex] int Rank,
        [RaftIndex] RaftSet<string> Tags);

    internal sealed record Reply(
        [RaftReferences("posts", OnDelete = OnDelete.Cascade)] int Post,
        [RaftReferences("users", OnDelete = OnDelete.Cascade)] int Author,
        [RaftReferences("replies", OnDelete = OnDelete.Cascade)] int? Answers)
    {
        /// <summary>It holds the same post, and so goes with each post that it holds.</summary>
        [RaftReferences("posts")]
        public int? Pinned { get; init; }
    }

    private sealed record PlainPost(int Author, int Rank, RaftSet<string> Tags);

    private sealed record PlainReply(int Post, int Author, int? Answers, int? Pinned = null);
}
