using System.CommandLine;
using Raft.Host.Client;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary>The options with the client's token and certificates. Each has a variable as its default.</summary>
internal sealed class AccessOptions
{
    /// <summary>The bearer token.</summary>
    public const string TokenVariable = "RAFT_TOKEN";

    /// <summary>A file with the bearer token.</summary>
    public const string TokenFileVariable = "RAFT_TOKEN_FILE";

    /// <summary>The authority that signed the nodes' certificates.</summary>
    public const string AuthorityVariable = "RAFT_CA";

    private readonly Option<string?> _token = new("--token")
    {
        Description = $"Bearer token (default: ${TokenVariable}). Others on this computer may see it: prefer "
            + "--token-file",
        HelpName = "TOKEN",
    };

    private readonly Option<string?> _tokenFile =
        File("--token-file", $"A file with the bearer token (default: ${TokenFileVariable})");

    private readonly Option<string?> _authority =
        File("--ca", "With https: the CA that signed the nodes' certificates, in PEM "
            + $"(default: ${AuthorityVariable}, or the CAs that this computer trusts)");

    private readonly Option<string?> _certificate =
        File("--cert", "With https: a client certificate, in PEM, if the nodes ask for one");
    private readonly Option<string?> _key = File("--key", "The key of --cert, in PEM");

    /// <summary>Adds the options to a verb.</summary>
    public void AddTo(Command verb)
    {
        foreach (var option in new Option[] { _token, _tokenFile, _authority, _certificate, _key })
            verb.Add(option);
    }

    /// <summary>Reads the command line and the variables.</summary>
    /// <exception cref="Configuration.UsageException">A file cannot be used.</exception>
    public ClientAccess Read(ParseResult line)
    {
        var (token, file) = (line.GetValue(_token), line.GetValue(_tokenFile));
        // The command line overrides the variables.
        if (token is null && file is null)
            (token, file) = (Variable(TokenVariable), Variable(TokenFileVariable));
        else if (token is not null && file is not null)
            throw new Configuration.UsageException("--token and --token-file: use only one of them");
        return ClientAccess.Create(
            token, file, line.GetValue(_authority) ?? Variable(AuthorityVariable), line.GetValue(_certificate),
            line.GetValue(_key));
    }

    /// <summary>These options as typed, each after a space, for a printed command. A token is not shown.</summary>
    public string Given(ParseResult line) => (line.GetValue(_token) is null ? "" : " --token TOKEN") + string.Concat(
        from option in new[] { _tokenFile, _authority, _certificate, _key }
        let file = line.GetValue(option)
        where file is not null
        select $" {option.Name} {ShellHint.Word(file)}");

    private static Option<string?> File(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "FILE",
    };

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
