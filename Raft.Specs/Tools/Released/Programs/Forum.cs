using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>
/// A user's tables with references, jobs, a sequence and each kind of index. Frozen data has their rows and commands,
/// so they must stay as they are.
/// </summary>
internal sealed class Forum : RaftTableMachine
{
    public const int Posts = 40, BadPost = 21;

    public Forum(Orders.Brake brake)
    {
        var authors = Table<int, Author>("authors");
        var posts = Table<long, Post>("posts");
        var likes = Table<(int Author, long Post), Like>("likes");
        var ids = Sequence(posts);

        Command((Join join) => authors.Set(join.Id, new(join.Email)));
        Command((Publish publish) =>
        {
            var id = ids.Next();
            posts.Set(id, publish.Post);
            likes.Set((1, id), new(Stars: 1));
            likes.Set((2, id), new(Stars: 2));
            return id;
        });
        Command((Withdraw withdraw) => StartRemoval(posts, withdraw.Post));
        // Each row moves ahead in the range, so only the job's stored notes keep it from a second visit.
        Job((Raise job) => posts.Seek(post => post.Score).From(job.From), (job, id, post) =>
            posts.Set(id, brake.IsOn && id == BadPost
                ? throw new CommandFailedException("not yet")
                : post with { Score = post.Score + job.By }));
        Query(RaftList<string> (Searches _) =>
        [
            Text(posts.Seek(post => post.Score).Select(row => (row.Key, row.Value.Score))),
            Text(posts.Seek(post => post.Author).At(2).Keys),
            Text(posts.Seek(post => post.Tags).At("tag 1").Keys),
            Text(posts.SeekWords(post => post.Title).At("STRASSE 3").Keys),
            Text(posts.SeekWords(post => post.Title).At("京都").Keys),
            Text(authors.Seek(author => author.Email).At("ana@example.ORG").Keys),
            Text(likes.SeekKey(key => key.Post).Keys),
        ]);
    }

    public static Post PostOf(int number) => new(
        1 + (number % 2), number % 5 == 0 ? "東京都の地図" : $"Straße {number % 4}",
        [$"tag {number % 3}", $"tag {number % 7}"], Score: number * 7 % Posts);

    private static string Text<T>(IEnumerable<T> rows) => string.Join(' ', rows);

    public sealed record Author([RaftIndex(Unique = true, IgnoreCase = true)] string Email);

    public sealed record Post(
        [RaftReferences("authors")] int Author, [RaftIndex(Words = true)] string Title,
        [RaftIndex] RaftSet<string> Tags, [RaftIndex] int Score);

    [RaftReferences("posts", "key.Item2", OnDelete = OnDelete.Cascade)]
    public sealed record Like(int Stars);

    [RaftType("join")] public sealed record Join(int Id, string Email) : IRaftCommand;

    [RaftType("publish")] public sealed record Publish(Post Post) : IRaftCommand<long>;

    [RaftType("withdraw")] public sealed record Withdraw(long Post) : IRaftCommand<RaftJob>;

    [RaftType("raise")] public sealed record Raise(int From, int By) : IRaftJob;

    /// <summary>One line for each index.</summary>
    [RaftType("searches")] public sealed record Searches : IRaftQuery<RaftList<string>>;
}
