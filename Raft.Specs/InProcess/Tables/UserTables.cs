using Raft.Actors.Machines;
using Raft.Specs.InProcess.Groups;
using Raft.Specs.Pure.Tables;
using Raft.Testing;

namespace Raft.Specs.InProcess.Tables;

/// <summary>Releases of a table of users, and a group in virtual time whose nodes can each run another.</summary>
internal sealed class UserTables
{
    private readonly Dictionary<string, Func<IStateMachine>> _releases = [];
    private readonly Ward _ward;

    public UserTables(Ward ward, int nodes = 3, string hocon = "", Func<IStateMachine>? first = null) =>
        (_ward = ward).Start(nodes, hocon, node => _releases.GetValueOrDefault(node.Name, first ?? First)());

    public static OpenTables First() => Release(email => new User(email));

    public static OpenTables Misnamed() => Release(email => new Addressee(email));

    public static OpenTables Indexed() => Release(email => new Member(email), (release, users) =>
        release.Answers((Owner query) => users.Seek(user => user.Email).At(query.Email).Single().Key));

    public static OpenTables AfterFill() => Release(email => new Hosted(email), (release, _) => release.Follows(2));

    public static OpenTables BeforeFill() => Release(email => new Hosted(email));

    public static OpenTables Migrating() => Release(Address.Of, (release, users) => release.Migrates(
        users, (User old) => Address.Of(old.Email), address => new User($"{address.Name}@{address.Domain}")));

    public static OpenTables Shortening() => Release(email => new User(email), (release, users) => release.Visits(
        (KeepDomains _) => users.Seek(), (_, key, user) => users.Set(key, new(Address.Of(user.Email).Domain))));

    public static OpenTables Rekeyed() => new(release =>
    {
        var users = release.Has<string, User>("users");
        release.Copies(release.Had<int, User>("users"), [users], (key, user) => users.Set($"#{key}", user));
        release.On((Put put) =>
        {
            users.Set($"#{put.Key}", new(put.Email));
            return users.Count;
        });
        release.Answers((Show show) => $"{users.GetValueOrDefault($"#{show.Key}")}");
    });

    public static OpenTables Release<TRow>(
        Func<string, TRow> create, Action<OpenTables, RaftTable<int, TRow>>? more = null)
        where TRow : notnull => new(release =>
        {
            var users = release.Has<int, TRow>("users");
            release.On((Put put) =>
            {
                users.Set(put.Key, create(put.Email.PadRight(put.Length)));
                return users.Count;
            });
            release.Answers((Show show) => $"{users.GetValueOrDefault(show.Key)}");
            more?.Invoke(release, users);
        });

    public void Deploy(Func<IStateMachine> release, params IEnumerable<TestNode> nodes)
    {
        foreach (var node in nodes)
        {
            _releases[node.Name] = release;
            _ward.Restart(node);
            _ward.Pass(5);
        }
    }

    public TestNode Join(Func<IStateMachine> release)
    {
        _releases["node-4"] = release;
        return _ward.Join();
    }

    public T Call<T>(Func<IRaftClient<RaftMachine>, T> call, TestNode? through = null)
        where T : Task
    {
        var task = _ward.Cluster.Start(() => call((through ?? _ward.Leader).Group().Client.For<RaftMachine>()));
        _ward.Cluster.Wait(task);
        return task;
    }

    public T Get<T>(Func<IRaftClient<RaftMachine>, Task<T>> call, TestNode? through = null) =>
        Call(call, through).GetAwaiter().GetResult();

    public T Send<T>(IRaftCommand<T> command, TestNode? through = null) => Get(client => client.Send(command), through);

    public T Read<T>(IRaftQuery<T> query, TestNode? through = null) => Get(client => client.Read(query), through);

    [RaftType("put")]
    public sealed record Put(int Key, string Email, int Length = 0) : IRaftCommand<long>;

    [RaftType("show")]
    public sealed record Show(int Key) : IRaftQuery<string>;

    [RaftType("owner")]
    public sealed record Owner(string Email) : IRaftQuery<int>;

    [RaftType("keep-domains")]
    public sealed record KeepDomains : IRaftJob;

    public sealed record User(string Email);

    public sealed record Address(string Name, string Domain)
    {
        public static Address Of(string email) => new(email.Split('@')[0], email.Split('@')[1]);
    }

    private sealed record Addressee(string Address);

    private sealed record Member([RaftIndex(Unique = true)] string Email, int Rank = 5);

    private sealed record Hosted(string Email, string? Domain = null);
}
