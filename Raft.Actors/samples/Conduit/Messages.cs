using Raft.Actors.Machines;

namespace Conduit;

// Me is the user who has signed in, or Guid.Empty. An edit keeps each value for which it has null.

[RaftType("register")]
public sealed record Register(string Name, string Email, string PasswordHash) : IRaftCommand<RaftItem<Guid, User>>;

[RaftType("edit-user")]
public sealed record EditUser(Guid Me, string? Name, string? Email, string? PasswordHash, string? Bio, string? Image)
    : IRaftCommand<User>;

[RaftType("delete-user")]
public sealed record DeleteUser(string Name) : IRaftCommand<RaftJob>;

[RaftType("set-following")]
public sealed record SetFollowing(Guid Me, string Name, bool IsOn) : IRaftCommand<Profile>;

[RaftType("publish")]
public sealed record Publish(Guid Me, string Title, string Description, string Body, RaftSet<string> Tags)
    : IRaftCommand<ArticleView>;

[RaftType("edit-article")]
public sealed record EditArticle(
    Guid Me, string Slug, string? Title, string? Description, string? Body, RaftSet<string>? Tags)
    : IRaftCommand<ArticleView>;

[RaftType("delete-article")]
public sealed record DeleteArticle(Guid Me, string Slug) : IRaftCommand<RaftJob>;

[RaftType("set-favorite")]
public sealed record SetFavorite(Guid Me, string Slug, bool IsOn) : IRaftCommand<ArticleView>;

[RaftType("rename-tag")]
public sealed record RenameTag(string From, string To) : IRaftJob;

[RaftType("add-comment")]
public sealed record AddComment(Guid Me, string Slug, string Body) : IRaftCommand<CommentView>;

[RaftType("delete-comment")]
public sealed record DeleteComment(Guid Me, string Slug, long Id) : IRaftCommand;

[RaftType("user")]
public sealed record GetUser(Guid Me) : IRaftQuery<User>;

[RaftType("user-by-email")]
public sealed record FindUser(string Email) : IRaftQuery<RaftList<RaftItem<Guid, User>>>;

[RaftType("profile")]
public sealed record GetProfile(Guid Me, string Name) : IRaftQuery<Profile>;

[RaftType("article")]
public sealed record GetArticle(Guid Me, string Slug) : IRaftQuery<ArticleView>;

/// <summary>The articles that pass all its filters, the newest first. A feed has those of followed authors.</summary>
[RaftType("articles")]
public sealed record ListArticles(
    Guid Me, string? Tag = null, string? Author = null, string? Fan = null, bool IsFeed = false, int Offset = 0,
    int Limit = 20) : IRaftQuery<RaftOffsetPage<ArticleView>>;

[RaftType("search")]
public sealed record Search(Guid Me, string Words, int Offset = 0, int Limit = 20)
    : IRaftQuery<RaftOffsetPage<ArticleView>>;

[RaftType("comments")]
public sealed record ListComments(Guid Me, string Slug, int Offset = 0, int Limit = 100)
    : IRaftQuery<RaftOffsetPage<CommentView>>;

[RaftType("popular-tags")]
public sealed record PopularTags : IRaftQuery<RaftList<string>>;

// These replies have the names of RealWorld's JSON. An article in a list has no body.

public sealed record Profile(string Username, string? Bio, string? Image, bool Following);

public sealed record ArticleView(
    string Slug, string Title, string Description, string? Body, RaftSet<string> TagList, DateTimeOffset CreatedAt,
    DateTimeOffset UpdatedAt, bool Favorited, int FavoritesCount, Profile Author);

public sealed record CommentView(
    long Id, string Body, DateTimeOffset CreatedAt, DateTimeOffset UpdatedAt, Profile Author);
