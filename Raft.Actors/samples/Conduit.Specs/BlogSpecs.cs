using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Conduit.Specs;

public sealed class BlogSpecs : IDisposable
{
    private readonly RaftTestCluster _cluster = new(node => node.Start("blog", () => new Blog()));
    private readonly Guid _ana, _ben;

    public BlogSpecs() => (_ana, _ben) = (Join("ana"), Join("ben"));

    private IRaftClient<Blog> Client => _cluster.WaitForLeader().Group().Client.For<Blog>();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_list_has_the_newest_articles_that_pass_all_its_filters()
    {
        Write(_ana, "Green", "tea");
        Write(_ben, "Black", "tea", "coffee");
        Write(_ana, "Mocha", "coffee");
        Write(_ana, "White", "tea");
        Send(new SetFavorite(_ben, "green-1", IsOn: true));
        Send(new SetFavorite(_ben, "mocha-3", IsOn: true));
        Send(new SetFollowing(_ben, "ana", IsOn: true));

        Assert.Equal("Mocha, Black of 4", Titles(new ListArticles(_ben, Offset: 1, Limit: 2)));
        Assert.Equal("Black of 3", Titles(new ListArticles(_ben, Tag: "tea", Offset: 1, Limit: 1)));
        Assert.Equal("White, Green of 2", Titles(new ListArticles(_ben, Tag: "tea", Author: "ana")));
        Assert.Equal("Mocha, Green of 2", Titles(new ListArticles(_ben, Fan: "ben")));
        Assert.Equal("White, Mocha of 3", Titles(new ListArticles(_ben, IsFeed: true, Limit: 2)));
        Assert.Equal(" of 0", Titles(new ListArticles(_ana, IsFeed: true)));
        Assert.Equal(" of 0", Titles(new ListArticles(_ben, Author: "nobody")));
        Assert.Equal(["tea", "coffee"], Read(new PopularTags()));
    }

    [Fact]
    public void A_search_finds_the_titles_with_all_its_words()
    {
        Write(_ana, "Green tea");
        Write(_ana, "Green beans");
        Write(_ben, "Is my TEA green?");

        Assert.Equal("Is my TEA green?, Green tea of 2", Titles(new Search(_ana, "tea green")));
    }

    [Fact]
    public void Each_refusal_has_its_code()
    {
        var slug = Write(_ana, "Green");

        Assert.Equal(FailureCodes.Duplicate, CodeOf(new Register("eve", "ANA@example.org", "hash")));
        Assert.Equal(FailureCodes.Forbidden, CodeOf(new DeleteArticle(_ben, slug)));
        Assert.Equal(FailureCodes.NotFound, CodeOf(new AddComment(_ben, "unknown", "Nice")));
        Assert.Equal(FailureCodes.Unprocessable, CodeOf(new AddComment(_ben, slug, "")));
        Assert.Equal(FailureCodes.Unprocessable, CodeOf(new RenameTag("tea", "")));
        Assert.Equal(FailureCodes.Reference, CodeOf(new SetFavorite(Guid.NewGuid(), slug, IsOn: true)));
    }

    [Fact]
    public void A_renamed_tag_merges_with_an_existing_one()
    {
        Write(_ana, "Green", "tea");
        Write(_ben, "Black", "tea", "chai");

        Finish(Send(new RenameTag("tea", "chai")));

        Assert.Equal("Black, Green of 2", Titles(new ListArticles(_ana, Tag: "chai")));
        Assert.Equal(["chai"], Read(new PopularTags()));
    }

    // Like raft correct, a seed writes rows without running a handler.
    [Fact]
    public void A_corrected_tag_shows_in_the_listing()
    {
        Write(_ana, "Green", "tae");
        Write(_ben, "Black", "tea");

        _cluster.SeedTables(tables => tables.Articles.Set(1, tables.Articles[1] with { Tags = ["tea"] }));

        Assert.Equal("Black, Green of 2", Titles(new ListArticles(_ana, Tag: "tea")));
        Assert.Equal(["tea"], Read(new PopularTags()));
    }

    // raft undo writes the former rows again, unless a later command has written one of them.
    [Fact]
    public void A_deleted_article_can_be_put_back_although_others_were_published_since()
    {
        var slug = Write(_ana, "Green", "tea");
        Send(new AddComment(_ben, slug, "Nice"));
        var seen = Send(new SetFavorite(_ben, slug, IsOn: true));
        var (article, comment, favorite) = _cluster.ReadTables(
            tables => (tables.Articles[1], tables.Comments[1], tables.Favorites[(_ben, 1)]));
        Finish(Send(new DeleteArticle(_ana, slug)));
        Send(new AddComment(_ben, Write(_ana, "Green", "tea"), "Again?"));

        _cluster.SeedTables(tables =>
        {
            Assert.False(tables.Articles.ContainsKey(1) || tables.Comments.ContainsKey(1));
            tables.Articles.Set(1, article);
            tables.Comments.Set(1, comment);
            tables.Favorites.Set((_ben, 1), favorite);
        });

        Assert.Equal(seen, Read(new GetArticle(_ben, slug)));
        Assert.Equal("Nice", Assert.Single(Read(new ListComments(_ben, slug)).Items).Body);
        Assert.Equal("Green, Green of 2", Titles(new ListArticles(_ana, Tag: "tea")));
    }

    [Fact]
    public void The_deletion_of_a_popular_user_survives_a_crash_of_the_leader_and_never_shows_an_orphan()
    {
        const int Batches = 8, FansOfABatch = 500, Fans = Batches * FansOfABatch;
        Write(_ana, "Green");
        Write(_ben, "Black");
        for (var batch = 0; batch < Batches; batch++)
            _cluster.SeedTables(tables => AddFans(tables, FansOfABatch));

        var job = Send(new DeleteUser("ana"));
        while (_cluster.Wait(Client.GetJob(job.Id))!.RowsDone == 0)
            Assert.Equal(0, _cluster.ReadTables(Orphans));
        _cluster.Crash(_cluster.WaitForLeader());

        Assert.True(_cluster.ReadTables(tables => tables.Users.ContainsKey(_ana)), "it has ended before the crash");
        do
            Assert.Equal(0, _cluster.ReadTables(Orphans));
        while (_cluster.Wait(Client.GetJob(job.Id))!.State == RaftJobState.Running);
        Assert.Equal("Black of 1", Titles(new ListArticles(_ben)));
        Assert.Equal((Fans + 1, 0, 0, 0), _cluster.ReadTables(
            tables => (tables.Users.Count, tables.Follows.Count, tables.Favorites.Count, tables.Comments.Count)));
    }

    private static int Orphans(TestTables tables)
    {
        var (users, articles) = (tables.Users.Seek().Keys.ToHashSet(), tables.Articles.Seek().Keys.ToHashSet());
        return tables.Articles.Seek().Count(row => !users.Contains(row.Value.Author))
            + tables.Follows.Seek().Count(row => !users.Contains(row.Key.Author))
            + tables.Favorites.Seek().Count(row => !articles.Contains(row.Key.Article))
            + tables.Comments.Seek().Count(row => !articles.Contains(row.Value.Article));
    }

    private void AddFans(TestTables tables, int count)
    {
        foreach (var fan in Enumerable.Range(0, count).Select(_ => Guid.NewGuid()))
        {
            tables.Users.Set(fan, new($"{fan}", $"{fan}@example.org", "hash"));
            tables.Follows.Set((fan, _ana), new(_cluster.UtcNow));
            tables.Favorites.Set((fan, 1), new(_cluster.UtcNow));
            tables.Comments.Set(tables.Comments.Count + 1, new(1, fan, "Nice", _cluster.UtcNow));
        }
    }

    private Guid Join(string name) => Send(new Register(name, $"{name}@example.org", "hash")).Key;

    private string Write(Guid author, string title, params string[] tags) =>
        Send(new Publish(author, title, "About it", "All about it", [.. tags])).Slug;

    private string Titles(IRaftQuery<RaftOffsetPage<ArticleView>> query)
    {
        var page = Read(query);
        return $"{string.Join(", ", page.Items.Select(article => article.Title))} of {page.Total}";
    }

    private string? CodeOf<T>(IRaftCommand<T> command) =>
        Assert.Throws<CommandFailedException>(() => Send(command)).Code;

    private void Finish(RaftJob job) => _cluster.Wait(Client.WaitForJob(job.Id));

    private T Send<T>(IRaftCommand<T> command) => _cluster.Wait(Client.Send(command));

    private T Read<T>(IRaftQuery<T> query) => _cluster.Wait(Client.Read(query));
}
