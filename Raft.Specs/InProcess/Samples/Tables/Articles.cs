using Raft.Actors.Machines;

// The code in tables.md and in the README of the TestKit.
namespace TableRecipes;

public sealed record Article([RaftIndex(UniqueInShard = true)] string Title);

[RaftType("publish")] public sealed record Publish(string Title) : IRaftCommand<long>;

public sealed class Articles : RaftTableMachine
{
    public Articles()
    {
        var articles = Table<long, Article>("articles");
        var ids = Sequence(articles);

        Command((Publish publish) =>
        {
            var id = ids.Next();
            articles.Set(id, new(publish.Title));
            return id;
        });
    }
}
