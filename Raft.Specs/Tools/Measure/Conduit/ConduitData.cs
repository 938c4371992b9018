using Conduit;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// The rows of the sample Conduit, for both sides. With 200,000 articles there are 20,000 users, a tag with 50,000
/// articles, and a reader who follows 1,000 authors. Two stars are there to be deleted. Each has 2,000 articles and
/// 15,000 followers, and its newest article has 12,000 favourites and 4,000 comments.
/// </summary>
internal sealed class ConduitData(int size)
{
    public const string PopularTag = "dotnet";

    private const int Reader = 2, FirstOrdinaryUser = 3;

    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly int[] Stars = [0, 1];

    public static Guid Me => IdOf(Reader);

    public int Offset => size / 2;

    public IEnumerable<(Guid Id, User Row)> Users =>
        from user in Enumerable.Range(0, UserCount)
        select (IdOf(user), new User(NameOf(user), $"{NameOf(user)}@example.org", PasswordHash: ""));

    public IEnumerable<(long Id, Article Row)> Articles =>
        from id in Enumerable.Range(1, size)
        let time = Start.AddMinutes(id)
        select ((long)id, new Article(
            SlugOf(id), id % 50 == 0 ? IdOf(id / 50 % 2) : OrdinaryUser(id * 7919L),
            $"Word{id % 997} topic{id % 5003}", $"The description of article {id}",
            string.Concat(Enumerable.Repeat($"Line {id,6} of a usual body. ", 17)),
            id % 4 == 1 ? [$"tag{id % 199}", PopularTag] : [$"tag{id % 199}"], time, time));

    public IEnumerable<(Guid Follower, Guid Author)> Follows =>
        Stars.SelectMany(star => OrdinaryUsers(UserCount * 3 / 4).Select(user => (user, IdOf(star))))
            .Concat(OrdinaryUsers(UserCount / 20).Select(author => (Me, author)));

    public IEnumerable<(Guid Fan, long Article)> Favorites => Stars.SelectMany(star =>
        OrdinaryUsers(UserCount * 3 / 5).Select(fan => (fan, NewestOf(star)))
            .Concat(Enumerable.Range(1, UserCount / 40).Select(at => (IdOf(star), at * 13L))));

    public IEnumerable<(long Id, Comment Row)> Comments =>
        from id in Enumerable.Range(1, size * 7 / 100)
        let article = id <= size / 25 ? NewestOf(id % 2) : id * 13L
        select ((long)id, new Comment(article, OrdinaryUser(id * 31L), $"A comment of usual length, {id}", Start));

    private int UserCount => size / 10;

    public static string NameOf(int user) => $"user{user}";

    /// <summary>A new comment, which has nothing to do with the stars.</summary>
    public AddComment AnyComment() => new(
        OrdinaryUser(Random.Shared.Next()), SlugOf((2 * Random.Shared.Next(size / 2)) + 1), "One more comment");

    private static string SlugOf(int article) => $"article-{article}";

    private static Guid IdOf(int user) => new(user + 1, 0, 0, new byte[8]);

    private static IEnumerable<Guid> OrdinaryUsers(int count) =>
        Enumerable.Range(FirstOrdinaryUser, count).Select(IdOf);

    private Guid OrdinaryUser(long number) => IdOf(FirstOrdinaryUser + (int)(number % (UserCount - FirstOrdinaryUser)));

    private long NewestOf(int star) => size - (50 * star);
}
