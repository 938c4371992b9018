using Raft.Actors.Machines;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Conduit;

internal static class ArticleRoutes
{
    public static void MapArticles(this RouteGroupBuilder anyone, IRaftClient<Blog> blog)
    {
        var signedIn = anyone.MapGroup("").RequireAuthorization();

        anyone.MapGet("/articles",
            (Caller me, string? tag, string? author, string? favorited, [AsParameters] Page page) =>
                blog.TryRead(new ListArticles(me.Id, tag, author, favorited, IsFeed: false, page.Start, page.Size))
                    .ToHttpResult(Wrap));
        signedIn.MapGet("/articles/feed", (Caller me, [AsParameters] Page page) =>
            blog.TryRead(new ListArticles(me.Id, IsFeed: true, Offset: page.Start, Limit: page.Size))
                .ToHttpResult(Wrap));
        anyone.MapGet("/search", (Caller me, string words, [AsParameters] Page page) =>
            blog.TryRead(new Search(me.Id, words, page.Start, page.Size)).ToHttpResult(Wrap));
        anyone.MapGet("/tags", () => blog.TryRead(new PopularTags()).ToHttpResult(tags => Results.Ok(new { tags })));

        signedIn.MapPost("/articles", (Caller me, DraftBody body) => blog.TrySend(body.Article.ToCommand(me))
            .ToHttpResult(article => Results.Json(new { article }, statusCode: Status201Created)));
        anyone.MapGet("/articles/{slug}", (Caller me, string slug) =>
            blog.TryRead(new GetArticle(me.Id, slug)).ToHttpResult(Wrap));
        signedIn.MapPut("/articles/{slug}", (Caller me, string slug, RevisionBody body) =>
            blog.TrySend(body.Article.ToCommand(me, slug)).ToHttpResult(Wrap));
        signedIn.MapDelete("/articles/{slug}", (Caller me, string slug, CancellationToken cancel) =>
            blog.RunJob(new DeleteArticle(me.Id, slug), cancel));
        signedIn.MapPost("/articles/{slug}/favorite", (Caller me, string slug) =>
            blog.TrySend(new SetFavorite(me.Id, slug, IsOn: true)).ToHttpResult(Wrap));
        signedIn.MapDelete("/articles/{slug}/favorite", (Caller me, string slug) =>
            blog.TrySend(new SetFavorite(me.Id, slug, IsOn: false)).ToHttpResult(Wrap));

        anyone.MapGet("/articles/{slug}/comments", (Caller me, string slug, [AsParameters] Page page) =>
            blog.TryRead(new ListComments(me.Id, slug, page.Start, page.Size))
                .ToHttpResult(found => Results.Ok(new { comments = found.Items, commentsCount = found.Total })));
        signedIn.MapPost("/articles/{slug}/comments", (Caller me, string slug, RemarkBody body) =>
            blog.TrySend(new AddComment(me.Id, slug, body.Comment.Body))
                .ToHttpResult(comment => Results.Ok(new { comment })));
        signedIn.MapDelete("/articles/{slug}/comments/{id}", (Caller me, string slug, long id) =>
            blog.TrySend(new DeleteComment(me.Id, slug, id)).ToHttpResult());
    }

    /// <summary>Responds with 204 when the job is done, or with 202 if it has begun and its end is not known.</summary>
    public static async Task<IResult> RunJob(
        this IRaftClient<Blog> blog, IRaftCommand<RaftJob> start, CancellationToken cancel)
    {
        var started = blog.TrySend(start, cancel);
        if (await started is not { IsCommitted: true, Value: { } job })
            return await started.ToHttpResult();
        try
        {
            await blog.WaitForJob(job.Id, cancel);
            return Results.NoContent();
        }
        catch (RaftRequestException)
        {
            return Results.Accepted(value: new { job = job.Id });
        }
    }

    private static IResult Wrap(ArticleView article) => Results.Ok(new { article });

    private static IResult Wrap(RaftOffsetPage<ArticleView> found) =>
        Results.Ok(new { articles = found.Items, articlesCount = found.Total });

    internal sealed record Page(int Offset = 0, int Limit = 20)
    {
        public int Start => Math.Max(Offset, 0);

        public int Size => Math.Clamp(Limit, 1, 100);
    }

    internal sealed record DraftBody(Draft Article);
    internal sealed record Draft(string Title, string Description, string Body, RaftSet<string>? TagList = null)
    {
        public Publish ToCommand(Caller me) => new(me.Id, Title, Description, Body, TagList ?? []);
    }

    internal sealed record RevisionBody(Revision Article);
    internal sealed record Revision(
        string? Title = null, string? Description = null, string? Body = null, RaftSet<string>? TagList = null)
    {
        public EditArticle ToCommand(Caller me, string slug) => new(me.Id, slug, Title, Description, Body, TagList);
    }

    internal sealed record RemarkBody(Remark Comment);
    internal sealed record Remark(string Body);
}
