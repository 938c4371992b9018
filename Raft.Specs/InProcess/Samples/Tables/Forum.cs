using Raft.Actors.Machines;

// The code in jobs.md.
namespace TableRecipes;

public sealed record Post(string Title, [RaftIndex] RaftSet<string> Tags);
public sealed record Reply([RaftReferences("posts", OnDelete = OnDelete.Cascade)] long Post, string Text);

[RaftType("rename-tag")] public sealed record RenameTag(string From, string To) : IRaftJob;
[RaftType("delete-post")] public sealed record DeletePost(long Post) : IRaftCommand<RaftJob>;

public sealed class Forum : RaftTableMachine
{
    public Forum()
    {
        var posts = Table<long, Post>("posts");
        Table<long, Reply>("replies");

        Job((RenameTag job) => posts.Seek(post => post.Tags).At(job.From),
            (job, id, post) => posts.Set(id, post with { Tags = post.Tags.Remove(job.From).Add(job.To) }));
        Command((DeletePost delete) => StartRemoval(posts, delete.Post));
    }
}

internal static class ForumCalls
{
    public static async Task<long> Rename(IRaftClient<Forum> forum)
    {
        var job = await forum.Send(new RenameTag("dotnet", "net"));
        var done = await forum.WaitForJob(job.Id);
        return done.RowsDone;
    }
}
