using Raft.Actors.Machines;
using static Conduit.Rules;

namespace Conduit;

/// <summary>Conduit's tables and handlers. Each fact is stored once, and all counts come from indexes.</summary>
public sealed class Blog : RaftTableMachine
{
    private readonly RaftTable<Guid, User> _users;
    private readonly RaftTable<long, Article> _articles;
    private readonly RaftTable<long, Comment> _comments;
    private readonly RaftTable<(Guid Follower, Guid Author), Follow> _follows;
    private readonly RaftTable<(Guid Fan, long Article), Favorite> _favorites;

    public Blog()
    {
        _users = Table<Guid, User>("users");
        _articles = Table<long, Article>("articles");
        _comments = Table<long, Comment>("comments");
        _follows = Table<(Guid, Guid), Follow>("follows");
        _favorites = Table<(Guid, long), Favorite>("favorites");

        HandleUsers();
        HandleArticles(Sequence(_articles));
        HandleComments(Sequence(_comments));
        HandleLists();

        // These can reach any number of rows, so they run as jobs.
        Command((DeleteUser delete) => StartRemoval(_users, UserNamed(delete.Name)));
        Command((DeleteArticle delete) => StartRemoval(_articles, OwnArticle(delete.Me, delete.Slug)));
        Job((RenameTag job) => _articles.Seek(one => one.Tags).At(Checked(job).From),
            (job, id, article) => _articles.Set(id, article with { Tags = article.Tags.Remove(job.From).Add(job.To) }));
    }

    private void HandleUsers()
    {
        Command((Register register) =>
        {
            var id = Guid.CreateVersion7();
            _users.Set(id, Checked(new User(register.Name, register.Email, register.PasswordHash)));
            return new RaftItem<Guid, User>(id, _users[id]);
        });
        Command((EditUser edit) =>
        {
            var user = _users.GetValueOrDefault(edit.Me) ?? throw NotFound("user");
            _users.Set(edit.Me, Checked(user with
            {
                Name = edit.Name ?? user.Name,
                Email = edit.Email ?? user.Email,
                PasswordHash = edit.PasswordHash ?? user.PasswordHash,
                Bio = edit.Bio ?? user.Bio,
                Image = edit.Image ?? user.Image,
            }));
            return _users[edit.Me];
        });
        Command((SetFollowing set) =>
        {
            var author = UserNamed(set.Name);
            if (!set.IsOn)
                _follows.Remove((set.Me, author));
            else if (!_follows.ContainsKey((set.Me, author)))
                _follows.Set((set.Me, author), new(Context.UtcNow));
            return ProfileOf(set.Me, author);
        });
        Query((GetUser get) => _users.GetValueOrDefault(get.Me) ?? throw NotFound("user"));
        Query((FindUser find) => new RaftList<RaftItem<Guid, User>>(_users.Seek(user => user.Email).At(find.Email)));
        Query((GetProfile get) => ProfileOf(get.Me, UserNamed(get.Name)));
    }

    private void HandleArticles(RaftSequence ids)
    {
        Command((Publish draft) =>
        {
            var (id, now) = (ids.Next(), Context.UtcNow);
            _articles.Set(id, Checked(new Article(
                SlugOf(draft.Title, id), draft.Me, draft.Title, draft.Description, draft.Body, draft.Tags, now, now)));
            return ViewOf(draft.Me, id);
        });
        Command((EditArticle edit) =>
        {
            var id = OwnArticle(edit.Me, edit.Slug);
            var article = _articles[id];
            _articles.Set(id, Checked(article with
            {
                Slug = edit.Title is null ? article.Slug : SlugOf(edit.Title, id),
                Title = edit.Title ?? article.Title,
                Description = edit.Description ?? article.Description,
                Body = edit.Body ?? article.Body,
                Tags = edit.Tags ?? article.Tags,
                UpdatedAt = Context.UtcNow,
            }));
            return ViewOf(edit.Me, id);
        });
        Command((SetFavorite set) =>
        {
            var id = ArticleAt(set.Slug);
            if (!set.IsOn)
                _favorites.Remove((set.Me, id));
            else if (!_favorites.ContainsKey((set.Me, id)))
                _favorites.Set((set.Me, id), new(Context.UtcNow));
            return ViewOf(set.Me, id);
        });
        Query((GetArticle get) => ViewOf(get.Me, ArticleAt(get.Slug)));
    }

    private void HandleComments(RaftSequence ids)
    {
        Command((AddComment add) =>
        {
            var id = ids.Next();
            _comments.Set(id, Checked(new Comment(ArticleAt(add.Slug), add.Me, add.Body, Context.UtcNow)));
            return ViewOf(add.Me, id, _comments[id]);
        });
        Command((DeleteComment delete) =>
        {
            if (!_comments.TryGetValue(delete.Id, out var comment) || comment.Article != ArticleAt(delete.Slug))
                throw NotFound("comment");
            if (comment.Author != delete.Me)
                throw NotYours("comment");
            _comments.Remove(delete.Id);
        });
        Query((ListComments list) => _comments.Seek(comment => comment.Article).At(ArticleAt(list.Slug)).Descending()
            .PageAt(list.Offset, list.Limit).Select(comment => ViewOf(list.Me, comment.Key, comment.Value)));
    }

    // These pass more entries as the blog grows. In the background they delay no command, and have no limit.
    private void HandleLists()
    {
        Query((ListArticles list) => Previews(list.Me, Find(list, list.Offset, list.Limit)), inBackground: true);
        Query((PopularTags _) => new RaftList<string>(_articles.CountBy(one => one.Tags)
            .OrderByDescending(tag => tag.Value).Take(20).Select(tag => tag.Key)), inBackground: true);
        Query((Search search) => Previews(search.Me, _articles.SeekWords(one => one.Title).At(search.Words).Keys
            .Descending().PageAt(search.Offset, search.Limit)), inBackground: true);
    }

    // All articles, or those of a tag, are one range. For any other list, the ids are collected and sorted.
    private RaftOffsetPage<long> Find(ListArticles list, int offset, int size)
    {
        var tagged = list.Tag is null ? null : _articles.Seek(one => one.Tags).At(list.Tag).Keys;
        var written = list.Author is null ? null : WrittenBy(IdOf(list.Author));
        var liked = list.Fan is null ? null : _favorites.Seek().Under(IdOf(list.Fan)).Select(one => one.Key.Article);
        var fed = list.IsFeed ? _follows.Seek().Under(list.Me).SelectMany(one => WrittenBy(one.Key.Author)) : null;
        var filters = new[] { tagged, written, liked, fed }.OfType<IEnumerable<long>>().ToList();
        return filters is [] ? _articles.Seek().Keys.Descending().PageAt(offset, size)
            : filters is [RaftRange<string, long> range] ? range.Descending().PageAt(offset, size)
            : new RaftSet<long>(filters.Aggregate(Enumerable.Intersect)).Seek().Descending().PageAt(offset, size);
    }

    private RaftRange<Guid, long> WrittenBy(Guid author) => _articles.Seek(one => one.Author).At(author).Keys;

    /// <summary>Returns <see cref="Guid.Empty"/> if nobody has the name.</summary>
    private Guid IdOf(string name) => _users.Seek(user => user.Name).At(name).Keys.FirstOrDefault();

    private Guid UserNamed(string name) => IdOf(name) is var id && id != Guid.Empty ? id : throw NotFound("user");

    private long ArticleAt(string slug) =>
        _articles.Seek(one => one.Slug).At(slug).Keys.ToList() is [var id] ? id : throw NotFound("article");

    private long OwnArticle(Guid me, string slug) =>
        ArticleAt(slug) is var id && _articles[id].Author == me ? id : throw NotYours("article");

    // References are checked after the handler. So the command of a deleted user gets here with a missing author.
    private Profile ProfileOf(Guid me, Guid id) => _users.TryGetValue(id, out var user)
        ? new(user.Name, user.Bio, user.Image, _follows.ContainsKey((me, id)))
        : throw NotFound("user");

    private ArticleView ViewOf(Guid me, long id)
    {
        var article = _articles[id];
        return new(
            article.Slug, article.Title, article.Description, article.Body, article.Tags, article.CreatedAt,
            article.UpdatedAt, _favorites.ContainsKey((me, id)), _favorites.SeekKey(key => key.Article).At(id).Count(),
            ProfileOf(me, article.Author));
    }

    private CommentView ViewOf(Guid me, long id, Comment comment) =>
        new(id, comment.Body, comment.CreatedAt, comment.CreatedAt, ProfileOf(me, comment.Author));

    private RaftOffsetPage<ArticleView> Previews(Guid me, RaftOffsetPage<long> ids) =>
        ids.Select(id => ViewOf(me, id) with { Body = null });
}
