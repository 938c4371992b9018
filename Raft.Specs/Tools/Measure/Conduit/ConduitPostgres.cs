using Conduit;
using Npgsql;
using Raft.Actors.Machines;

namespace Raft.Specs.Tools.Measure;

/// <summary>Conduit in PostgreSQL, with the same indexes and references, and a table for the articles' tags.</summary>
internal sealed class ConduitPostgres(NpgsqlDataSource source, ConduitData data) : ConduitCalls(data)
{
    private const string Tables = """
        CREATE TABLE users (id uuid PRIMARY KEY, name text, email text, hash text, bio text, image text);
        CREATE TABLE articles (
            id bigint PRIMARY KEY, slug text, author uuid, title text, description text, body text,
            created timestamptz, updated timestamptz);
        CREATE TABLE tags (tag text, article bigint, PRIMARY KEY (tag, article));
        CREATE TABLE comments (id bigserial PRIMARY KEY, article bigint, author uuid, body text, created timestamptz);
        CREATE TABLE follows (follower uuid, author uuid, since timestamptz, PRIMARY KEY (follower, author));
        CREATE TABLE favorites (fan uuid, article bigint, since timestamptz, PRIMARY KEY (fan, article));
        """;

    private const string Indexes = """
        CREATE UNIQUE INDEX ON users (lower(name));
        CREATE UNIQUE INDEX ON users (lower(email));
        CREATE UNIQUE INDEX ON articles (slug);
        CREATE INDEX ON articles (author, id);
        CREATE INDEX ON articles USING gin (to_tsvector('simple', title));
        CREATE INDEX ON tags (article);
        CREATE INDEX ON comments (article);
        CREATE INDEX ON comments (author);
        CREATE INDEX ON follows (author);
        CREATE INDEX ON favorites (article);
        ALTER TABLE articles ADD FOREIGN KEY (author) REFERENCES users ON DELETE CASCADE;
        ALTER TABLE tags ADD FOREIGN KEY (article) REFERENCES articles ON DELETE CASCADE;
        ALTER TABLE comments ADD FOREIGN KEY (article) REFERENCES articles ON DELETE CASCADE,
            ADD FOREIGN KEY (author) REFERENCES users ON DELETE CASCADE;
        ALTER TABLE follows ADD FOREIGN KEY (follower) REFERENCES users ON DELETE CASCADE,
            ADD FOREIGN KEY (author) REFERENCES users ON DELETE CASCADE;
        ALTER TABLE favorites ADD FOREIGN KEY (fan) REFERENCES users ON DELETE CASCADE,
            ADD FOREIGN KEY (article) REFERENCES articles ON DELETE CASCADE;
        SELECT setval('comments_id_seq', max(id)) FROM comments;
        """;

    private readonly ConduitData _data = data;

    public async Task Load()
    {
        await Execute(Tables);
        await Copy("users (id, name, email, hash)",
            _data.Users.Select(one => (object[])[one.Id, one.Row.Name, one.Row.Email, one.Row.PasswordHash]));
        await Copy("articles", _data.Articles.Select(one => (object[])[
            one.Id, one.Row.Slug, one.Row.Author, one.Row.Title, one.Row.Description, one.Row.Body, one.Row.CreatedAt,
            one.Row.UpdatedAt]));
        await Copy("tags", _data.Articles.SelectMany(one => one.Row.Tags, (one, tag) => (object[])[tag, one.Id]));
        await Copy("comments", _data.Comments.Select(one =>
            (object[])[one.Id, one.Row.Article, one.Row.Author, one.Row.Body, one.Row.CreatedAt]));
        await Copy("follows", _data.Follows.Select(key => (object[])[key.Follower, key.Author, DateTime.UtcNow]));
        await Copy("favorites", _data.Favorites.Select(key => (object[])[key.Fan, key.Article, DateTime.UtcNow]));
        await Execute(Indexes);
    }

    public async Task Settle()
    {
        await Execute("VACUUM ANALYZE");
        await Execute("CHECKPOINT");
    }

    /// <summary>One statement has the page and the count. Both use only an index to find the articles.</summary>
    protected override async Task<RaftOffsetPage<ArticleView>> List(ListArticles list)
    {
        var (id, found) = list switch
        {
            { Tag: { } tag } => ("article", $"tags WHERE tag = '{tag}'"),
            { IsFeed: true } => ("id", "articles JOIN follows USING (author) WHERE follower = $1"),
            _ => ("id", "articles"),
        };
        await using var select = CommandOf($"""
            SELECT slug, title, description, ARRAY(SELECT tag FROM tags WHERE article = a.id), created, updated,
                EXISTS(SELECT FROM favorites WHERE fan = $1 AND article = a.id),
                (SELECT count(*) FROM favorites WHERE article = a.id), name, bio, image,
                EXISTS(SELECT FROM follows WHERE follower = $1 AND author = a.author), (SELECT count(*) FROM {found})
            FROM (SELECT {id} AS id FROM {found} ORDER BY {id} DESC OFFSET {list.Offset} LIMIT {list.Limit}) page
                JOIN articles a USING (id) JOIN users u ON u.id = a.author
            ORDER BY a.id DESC
            """, list.Me);
        await using var row = await select.ExecuteReaderAsync();
        var (articles, total) = (new List<ArticleView>(), 0);
        while (await row.ReadAsync())
        {
            var author = new Profile(row.GetString(8), row[9] as string, row[10] as string, row.GetBoolean(11));
            articles.Add(new(
                row.GetString(0), row.GetString(1), row.GetString(2), Body: null, [.. row.GetFieldValue<string[]>(3)],
                row.GetDateTime(4), row.GetDateTime(5), row.GetBoolean(6), row.GetInt32(7), author));
            total = row.GetInt32(12);
        }

        return new([.. articles], total);
    }

    protected override Task Write(AddComment comment) => Execute("""
        WITH added AS (
            INSERT INTO comments (article, author, body, created) SELECT id, $1, $3, now() FROM articles WHERE slug = $2
            RETURNING id, created)
        SELECT added.*, name, bio, image FROM added, users WHERE users.id = $1
        """, comment.Me, comment.Slug, comment.Body);

    protected override Task Rename(string from, string to) => Execute($"""
        DELETE FROM tags WHERE tag = '{from}' AND article IN (SELECT article FROM tags WHERE tag = '{to}');
        UPDATE tags SET tag = '{to}' WHERE tag = '{from}';
        """);

    protected override Task Delete(string user) => Execute("DELETE FROM users WHERE lower(name) = lower($1)", user);

    private async Task Copy(string table, IEnumerable<object[]> rows)
    {
        await using var connection = await source.OpenConnectionAsync();
        await using var copy = await connection.BeginBinaryImportAsync($"COPY {table} FROM STDIN (FORMAT binary)");
        foreach (var row in rows)
            await copy.WriteRowAsync(default, row);
        await copy.CompleteAsync();
    }

    private async Task Execute(string sql, params object[] values)
    {
        await using var command = CommandOf(sql, values);
        await command.ExecuteNonQueryAsync();
    }

    private NpgsqlCommand CommandOf(string sql, params object[] values)
    {
        var command = source.CreateCommand(sql);
        Array.ForEach(values, value => command.Parameters.AddWithValue(value));
        return command;
    }
}
