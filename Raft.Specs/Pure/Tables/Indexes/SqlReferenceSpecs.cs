using Microsoft.Data.Sqlite;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Indexes;

/// <summary>
/// Tables and SQLite get the same random transactions and searches, and must agree on each. The seed also chooses the
/// references, and the moment at which a release adds the indexes of the posts.
/// </summary>
public sealed class SqlReferenceSpecs : TableBench, IDisposable
{
    private static readonly string[] Words = ["raft", "RAFT", "Log", "lo", "été", "ÉTÉ", "Жук", "жук", "v2"];
    private static readonly string[] Runs = ["東京都", "京都東京", "東京", "京都", "都東京都", "京"];
    private static readonly string[] Tags = ["a", "ab", "b", "c"];

    private readonly SqliteConnection _sql = new("Data Source=:memory:;Foreign Keys=True");
    private Random _random = new(0);
    private RaftTable<int, User> _users = null!;
    private RaftTable<(int User, int Post), Like> _likes = null!;
    private RaftTable<int, Post> _posts = null!;
    private Action<int, Post> _setPost = null!;
    private Func<int, bool> _removePost = null!;
    private Action<int, int?> _setPin = null!;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, SpecRun.Size(2, 40))];

    public void Dispose() => _sql.Dispose();

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [MemberData(nameof(Seeds))]
    public void Commands_succeed_and_searches_find_rows_as_in_SQL(int seed)
    {
        _random = new(seed);
        var cascadesPins = seed % 2 == 0;
        CreateInSql(cascadesPins);

        DeployForum(cascadesPins, hasIndexes: false);
        Change(_random.Next(100));
        DeployForum(cascadesPins, hasIndexes: true);
        for (; Engine.HasChore(ClockMs); Change(1))
            Request(TableRequestKind.Chore);

        for (var round = 0; round < 30; round++)
        {
            Change(4);
            Search();
        }
    }

    private T Pick<T>(params T[] values) => values[_random.Next(values.Length)];

    private string Some(string[] values, int most, string separator) =>
        string.Join(separator, Enumerable.Range(0, _random.Next(most + 1)).Select(_ => Pick(values)));

    private void CreateInSql(bool cascadesPins)
    {
        const string Later = "DEFERRABLE INITIALLY DEFERRED";
        _sql.Open();
        Select($"""
            CREATE TABLE users (Id INTEGER PRIMARY KEY, Email TEXT UNIQUE COLLATE NOCASE);
            CREATE TABLE posts (
                Id INTEGER PRIMARY KEY, Author REFERENCES users ON DELETE CASCADE {Later}, Tags, Title, City, Day);
            CREATE TABLE likes (
                User REFERENCES users ON DELETE CASCADE {Later}, Post REFERENCES posts ON DELETE CASCADE {Later},
                PRIMARY KEY (User, Post));
            CREATE TABLE pins (
                Id INTEGER PRIMARY KEY, Post REFERENCES posts {(cascadesPins ? "ON DELETE CASCADE" : "")} {Later});
            CREATE VIEW tagged AS SELECT posts.Id, Day, value AS Tag FROM posts, json_each(Tags);
            CREATE VIRTUAL TABLE titles USING fts5(Title, content = posts, tokenize = 'unicode61 remove_diacritics 0')
            """);
    }

    private void DeployForum(bool cascadesPins, bool hasIndexes) => Deploy(release =>
    {
        (_users, _likes) = (release.Has<int, User>("users"), release.Has<(int, int), Like>("likes"));
        _setPin = cascadesPins ? Pins(post => new LoosePin(post)) : Pins(post => new Pin(post));
        if (hasIndexes)
        {
            _posts = release.Has<int, Post>("posts");
            (_setPost, _removePost) = (_posts.Set, _posts.Remove);
            return;
        }

        var posts = release.Has<int, EarlyPost>("posts");
        _setPost = (id, post) => posts.Set(id, new(post.Author, post.Tags, post.Title, post.Place, post.Day));
        _removePost = posts.Remove;

        Action<int, int?> Pins<TRow>(Func<int?, TRow> create)
            where TRow : notnull => release.Has<int, TRow>("pins") is var pins
                ? (id, post) => pins.Set(id, create(post))
                : null!;
    });

    private (Action InTables, string InSql) Statement()
    {
        var (user, id, pin) = (_random.Next(4), _random.Next(14), Pick<int?>(null, _random.Next(14)));
        var email = Pick("ana", "ANA", "Bo", "bo", "cy", "Di", "ed");
        var (tags, city) = (Some(Tags, 4, ",").Split(',', StringSplitOptions.RemoveEmptyEntries), Pick(null, "x", "y"));
        var title = $"{Some(Words, 5, Pick(" ", ", ", "-"))} {Some(Runs, 3, Pick("", " "))}";
        var post = new Post(user, [.. tags], title, city is null ? null : new(city), id % 3);
        return _random.Next(24) switch
        {
            < 5 => (() => _users.Set(user, new(email)),
                $"INSERT INTO users VALUES ({user}, '{email}') ON CONFLICT (Id) DO UPDATE SET Email = '{email}'"),
            < 15 => (() => _setPost(id, post), $"""
                INSERT INTO posts VALUES ({id}, {user}, '[{string.Join(',', tags.Select(tag => $"\"{tag}\""))}]',
                    '{post.Title}', NULLIF('{city}', ''), {post.Day})
                ON CONFLICT DO UPDATE SET (Author, Tags, Title, City) =
                    (excluded.Author, excluded.Tags, excluded.Title, excluded.City)
                """),
            < 19 => (() => _likes.Set((user, id), new()), $"INSERT OR IGNORE INTO likes VALUES ({user}, {id})"),
            < 21 => (() => _setPin(user, pin), $"REPLACE INTO pins VALUES ({user}, {(object?)pin ?? "NULL"})"),
            < 23 => (() => _removePost(id), $"DELETE FROM posts WHERE Id = {id}"),
            _ => (() => _users.Remove(user), $"DELETE FROM users WHERE Id = {user}"),
        };
    }

    private void Change(int commands)
    {
        for (; commands > 0; commands--)
        {
            var statements = Enumerable.Range(0, _random.Next(1, 4)).Select(_ => Statement()).ToList();
            var sql = string.Join(";\n", statements.Select(one => one.InSql));
            var ours = (CommandFailedException?)Record.Exception(
                () => Do(() => statements.ForEach(one => one.InTables())));
            var theirs = (SqliteException?)Record.Exception(() => Select($"BEGIN; {sql}; COMMIT"));
            if (theirs is not null)
                Select("ROLLBACK");
            var code = theirs is null ? null : theirs.Message.Contains("UNIQUE") ? "duplicate" : "reference";
            Assert.True(code == ours?.Code && theirs is null == ours is null, $"{sql}: {theirs} {ours?.Message}");
        }
    }

    private void Search()
    {
        var (tag, id, words) = (Pick(Tags), _random.Next(14), $"{Pick(Words)} {Some(Words, 2, " ")}".Trim());
        var run = Pick(Runs);
        Select("INSERT INTO titles (titles) VALUES ('rebuild')");
        Same("SELECT Id FROM posts ORDER BY Id", () => _posts.Seek().Keys);
        Same($"SELECT DISTINCT Id FROM tagged WHERE Tag = '{tag}' ORDER BY Id", () => Tagged().At(tag).Keys);
        Same(
            $"SELECT Id FROM tagged WHERE Tag >= '{tag}' GROUP BY Id ORDER BY min(Tag), Id",
            () => Tagged().From(tag).Keys);
        Same(
            $"SELECT DISTINCT Id FROM tagged WHERE Tag = '{tag}' AND Day > 0 ORDER BY Day, Id",
            () => _posts.Seek(post => post.Tags, post => post.Day).Under(tag).After(0).Keys);
        Same(
            $"SELECT rowid FROM titles('{words}') ORDER BY rowid",
            () => _posts.SeekWords(post => post.Title).At(words).Keys);
        Same(
            $"SELECT rowid FROM titles('log {words}*') ORDER BY rowid",
            () => _posts.SeekWords(post => post.Title).StartingWith($"log {words}").Keys);
        Same(
            $"SELECT Id FROM posts WHERE instr(Title, '{run}') ORDER BY Id",
            () => _posts.SeekWords(post => post.Title).At(run).Keys);
        Same(
            "SELECT Id FROM posts WHERE City NOT NULL ORDER BY City, Id",
            () => _posts.Seek(post => post.Place!.City).Keys);
        Same(
            "SELECT Id FROM users WHERE Email >= 'B' ORDER BY Email",
            () => _users.Seek(user => user.Email).From("B").Keys);
        Assert.Equal(
            Select($"SELECT rowid FROM titles('{words}*') ORDER BY rowid"),
            Keys(() => _posts.SeekWords(post => post.Title).StartingWith(words)).Order());
        Assert.Equal(
            Select($"SELECT User FROM likes WHERE Post = {id} ORDER BY User"),
            Read(() => _likes.SeekKey(key => key.Post).At(id).Select(like => like.Key.User).ToList()));
        Assert.Equal(
            Select("SELECT count(DISTINCT Id) FROM tagged GROUP BY Tag ORDER BY Tag"),
            Read(() => _posts.CountBy(post => post.Tags).Select(count => count.Value).ToList()));

        RaftRange<string, RaftItem<int, Post>> Tagged() => _posts.Seek(post => post.Tags);
    }

    /// <summary>Compares the pages of a range in either direction, its count and an offset.</summary>
    private void Same<TBound>(string sql, Func<RaftRange<TBound, int>> seek)
    {
        var (expected, isDescending, offset) = (Select(sql), _random.Next(2) == 0, _random.Next(4));
        if (isDescending)
            expected.Reverse();
        var (found, token) = (new List<int>(), default(string));
        do
        {
            (var page, token) = Read(() => Range().Page(_random.Next(1, 5), token));
            found.AddRange(page);
        }
        while (token is not null);

        var rest = Read(() => Range().PageAt(offset, 100));
        Assert.Equal($"{sql}: {string.Join(' ', expected)}", $"{sql}: {string.Join(' ', found)}");
        Assert.Equal([expected.Count, .. expected.Skip(offset)], rest.Items.Prepend(rest.Total));

        RaftRange<TBound, int> Range() => isDescending ? seek().Descending() : seek();
    }

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Security", "CA2100", Justification = "The spec writes the SQL")]
    private List<int> Select(string sql)
    {
        using var command = new SqliteCommand(sql, _sql);
        using var rows = command.ExecuteReader();
        var ids = new List<int>();
        while (rows.Read())
            ids.Add(rows.GetInt32(0));
        return ids;
    }

    private sealed record User([RaftIndex(Unique = true, IgnoreCase = true)] string Email);

    private sealed record Place(string City);

    private sealed record EarlyPost(
        [RaftReferences("users", OnDelete = OnDelete.Cascade)] int Author, RaftList<string> Tags, string Title,
        Place? Place, int Day);

    [RaftIndex(nameof(Tags), nameof(Day))]
    [RaftIndex("Place.City")]
    private sealed record Post(
        [RaftReferences("users", OnDelete = OnDelete.Cascade)] int Author, [RaftIndex] RaftList<string> Tags,
        [RaftIndex(Words = true)] string Title, Place? Place, int Day);

    [RaftReferences("users", "key.Item1", OnDelete = OnDelete.Cascade)]
    [RaftReferences("posts", "key.Item2", OnDelete = OnDelete.Cascade)]
    private sealed record Like;

    private sealed record Pin([RaftReferences("posts")] int? Post);

    private sealed record LoosePin([RaftReferences("posts", OnDelete = OnDelete.Cascade)] int? Post);
}
