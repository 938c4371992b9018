using System.CommandLine;
using System.Text.Json;
using Raft.Actors.Configuration;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Host.Cli;

/// <summary><c>raft user TASK</c>: the users of the store.</summary>
internal sealed class UserVerb : Verb
{
    public UserVerb()
        : base(
            "user",
            "Manage users, and the keys that each may read and write. The nodes must have tokens.",
            "raft user add ana                          # prints the token, once",
            "raft user grant ana read /orders/          # every key that begins with /orders/",
            "raft user grant ana write /orders/ana/     # write includes read",
            "raft user revoke ana read /orders/",
            "raft user list")
    {
        foreach (var task in new UserTaskVerb[]
        {
            new AddUserVerb(), new GrantVerb(allow: true), new GrantVerb(allow: false), new TokenVerb(),
            new RemoveUserVerb(), new ListUsersVerb(),
        })
        {
            task.MoveCommonOptionsToEnd();
            Add(task);
        }
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) => throw new UsageException(
        $"a command is missing: one of {string.Join(", ", Subcommands.Select(verb => verb.Name))}");
}

/// <summary>The common part of the verbs for users.</summary>
internal abstract class UserTaskVerb(string name, string description, params string[] examples)
    : ClientVerb(name, description, examples)
{
    protected static Argument<string> NameArgument() => new("NAME") { Description = "The name of the user" };

    protected static string PathOfUser(string name) => "/v1/users/" + Uri.EscapeDataString(name);

    /// <summary>Sends a change, and prints the result.</summary>
    protected async Task<int> Change(
        ParseResult line, HttpMethod method, string path, byte[]? body, Func<UserBody, string> done,
        CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var answer = await cluster.Write(method, path, body, null, cancel);
        return Report(line, answer, output => output.WriteLine(done(answer.Read(ApiJson.Bodies.UserBody))));
    }
}

/// <summary>The options for a user's new token.</summary>
internal sealed class NewTokenOptions
{
    // A thousand years. The node has the real limit, and names it.
    private const long MostMs = 365_000L * 86_400_000;

    private readonly Option<string?> _lifetime = new("--ttl")
    {
        Description = "How long the token is valid, such as 12h or 30d (default: no limit)",
        HelpName = "TIME",
    };

    private readonly Option<string?> _file = new("--new-token-file")
    {
        Description = "A file with the token for the user (default: the node creates one, and it is printed)",
        HelpName = "FILE",
    };

    public void AddTo(Command verb)
    {
        verb.Add(_lifetime);
        verb.Add(_file);
    }

    public byte[] Body(ParseResult line, string? name)
    {
        var token = line.GetValue(_file) is { } file
            ? TextFile.Read(file, problem => new UsageException($"--new-token-file {file}: {problem}")).Trim()
            : null;
        var lifetime = line.GetValue(_lifetime) is { } text ? Seconds(text) : (long?)null;
        return JsonSerializer.SerializeToUtf8Bytes(
            new NewUserBody(name, token, lifetime), ApiJson.Bodies.NewUserBody);
    }

    // The unit is required, because nobody who writes 30 wants a token for 30 seconds.
    private static long Seconds(string text) =>
        Durations.TryParse(text, out var time, MostMs) && char.IsAsciiLetter(text[^1])
            ? (long)Math.Ceiling(time.TotalSeconds)
            : throw new UsageException($"--ttl {text}: must be a time such as 90s, 12h or 30d");
}

/// <summary><c>raft user add NAME</c>.</summary>
internal sealed class AddUserVerb : UserTaskVerb
{
    private readonly Argument<string> _name = NameArgument();
    private readonly NewTokenOptions _token = new();

    public AddUserVerb()
        : base(
            "add",
            "Add a user, and print the token, which is not shown again. A new user has no rights.",
            "raft user add ana > ana.token",
            "raft user add ana --ttl 30d")
    {
        Add(_name);
        _token.AddTo(this);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) => Change(
        line, HttpMethod.Post, "/v1/users", _token.Body(line, line.GetValue(_name)),
        user => user.Token ?? $"{user.Name} added", cancel);
}

/// <summary><c>raft user token NAME</c>.</summary>
internal sealed class TokenVerb : UserTaskVerb
{
    private readonly Argument<string> _name = NameArgument();
    private readonly NewTokenOptions _token = new();
    private readonly Option<bool> _none = new("--none") { Description = "Delete the token, without a new one" };

    public TokenVerb()
        : base(
            "token",
            "Give a user a new token, and print it. The old one is invalid at once.",
            "raft user token ana --ttl 30d",
            "raft user token ana --none      # the rights stay")
    {
        Add(_name);
        _token.AddTo(this);
        Add(_none);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var path = PathOfUser(line.GetValue(_name)!) + "/token";
        return line.GetValue(_none)
            ? Change(line, HttpMethod.Delete, path, null, user => $"{user.Name} has no token now", cancel)
            : Change(
                line, HttpMethod.Post, path, _token.Body(line, null),
                user => user.Token ?? $"{user.Name} has a new token now", cancel);
    }
}

/// <summary><c>raft user grant NAME RIGHT [PREFIX]</c> and <c>raft user revoke NAME RIGHT [PREFIX]</c>.</summary>
internal sealed class GrantVerb : UserTaskVerb
{
    private readonly Argument<string> _name = NameArgument();
    private readonly Argument<string> _right = new("RIGHT")
    {
        Description = "read, write (includes read), or admin (everything)",
    };

    private readonly Argument<string> _prefix = new("PREFIX")
    {
        Description = "What the keys begin with; \"\" for all keys. Not with admin",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly bool _allow;

    public GrantVerb(bool allow)
        : base(
            allow ? "grant" : "revoke",
            allow ? "Give a user a right. It takes effect on all nodes within a second."
                : "Revoke a right, with the RIGHT and PREFIX of its grant. It takes effect within a second.",
            $"raft user {(allow ? "grant" : "revoke")} ana read /orders/",
            $"raft user {(allow ? "grant" : "revoke")} ana write \"\"      # all keys",
            $"raft user {(allow ? "grant" : "revoke")} ana admin")
    {
        _allow = allow;
        _right.AcceptOnlyFromAmong("read", "write", "admin");
        Add(_name);
        Add(_right);
        Add(_prefix);
    }

    protected override Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var (name, right, prefix) = (line.GetValue(_name)!, line.GetValue(_right)!, line.GetValue(_prefix));
        if (prefix is null && right != "admin")
            throw new UsageException("PREFIX is missing: add what the keys begin with, or \"\" for all keys");
        var path = PathOfUser(name) + "/rights";
        string Done(UserBody user) => ListUsersVerb.RightsOf(user) is { Length: > 0 } rights
            ? $"{user.Name} may {rights}"
            : $"{user.Name} has no rights now";
        return _allow
            ? Change(
                line, HttpMethod.Post, path,
                JsonSerializer.SerializeToUtf8Bytes(new RightBody(right, prefix ?? ""), ApiJson.Bodies.RightBody),
                Done, cancel)
            : Change(
                line, HttpMethod.Delete, $"{path}?right={right}&prefix={Uri.EscapeDataString(prefix ?? "")}", null,
                Done, cancel);
    }
}

/// <summary><c>raft user remove NAME</c>.</summary>
internal sealed class RemoveUserVerb : UserTaskVerb
{
    private readonly Argument<string> _name = NameArgument();

    public RemoveUserVerb()
        : base("remove", "Remove a user, with the token and all rights.", "raft user remove ana") => Add(_name);

    protected override Task<int> Run(ParseResult line, CancellationToken cancel) => Change(
        line, HttpMethod.Delete, PathOfUser(line.GetValue(_name)!), null, user => $"{user.Name} removed", cancel);
}

/// <summary><c>raft user list</c>.</summary>
internal sealed class ListUsersVerb()
    : UserTaskVerb("list", "List the users and their rights.", "raft user list", "raft user list --json")
{
    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        using var cluster = Cluster(line);
        var answer = await cluster.Get("/v1/users", cancel);
        return Report(line, answer, output =>
        {
            var users = answer.Read(ApiJson.Bodies.UsersBody).Users;
            if (IsTerminal(line))
                Terminal.Out.Write(TableOf(users));
            else
                foreach (var user in users)
                    output.WriteLine($"{user.Name}\t{TokenOf(user)}\t{RightsOf(user)}");
        });
    }

    /// <summary>The rights in a line: <c>read /orders/, write /orders/ana/</c>.</summary>
    public static string RightsOf(UserBody user) => string.Join(", ", user.Rights.Select(
        right => right.Right == "admin" ? "admin"
            : $"{right.Right} {(right.Prefix.Length == 0 ? "all keys" : TerminalText.Plain(right.Prefix))}")
        .Concat((user.Roles ?? []).Select(role => $"role {role}")));

    private static string TokenOf(UserBody user) => user switch
    {
        { HasToken: false, HasPassword: true } => "password",
        { HasToken: false } => "no token",
        { TokenEndsInSeconds: { } seconds } => $"token expires in {Span(seconds)}",
        _ => "token",
    };

    private static string Span(long seconds) => seconds switch
    {
        >= 2 * 86_400 => $"{seconds / 86_400} days",
        >= 2 * 3600 => $"{seconds / 3600} hours",
        >= 120 => $"{seconds / 60} minutes",
        _ => $"{seconds} seconds",
    };

    private static Table TableOf(IReadOnlyList<UserBody> users)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("user", "token", "may");
        foreach (var user in users)
            table.AddRow(Markup.Escape(user.Name), TokenOf(user), Markup.Escape(RightsOf(user)));
        return table;
    }
}
