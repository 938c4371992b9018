using Raft.Actors.Configuration;

namespace Raft.Host.Security;

/// <summary>The tokens of a file, which may change while the node runs.</summary>
internal sealed class TokenFile
{
    /// <summary>The setting that names it.</summary>
    public const string Key = "raft.host.http.tokens.file";

    private readonly string _path;
    private readonly ReloadedFiles<List<KnownToken>> _file;

    /// <param name="path">Its path.</param>
    /// <param name="clock">The clock for the next check.</param>
    /// <exception cref="RaftConfigException">It cannot be used.</exception>
    public TokenFile(string path, TimeProvider clock)
    {
        _path = path;
        _file = new ReloadedFiles<List<KnownToken>>(Key, [path], Read, clock);
    }

    /// <inheritdoc cref="IReloaded{T}.Changed"/>
    public Action<string?> Changed
    {
        set => _file.Changed = value;
    }

    /// <summary>Whether the file has a token itself, and not only its hash.</summary>
    public bool IsReadable => Tokens().Exists(token => !token.IsHashed);

    /// <summary>The current tokens. They can be a second old.</summary>
    public List<KnownToken> Tokens() => _file.Current();

    private List<KnownToken> Read()
    {
        var tokens = new List<KnownToken>();
        var number = 0;
        foreach (var line in TextFile.Lines(_path, Wrong))
        {
            number++;
            var place = $"line {number}";
            if (line.Length > 0 && !line.StartsWith('#'))
                tokens.Add(AccessTokens.Read(line, problem => Wrong($"{place}: {problem}")));
        }
        return tokens.Count > 0 ? tokens : throw Wrong("holds no token");
    }

    private RaftConfigException Wrong(string problem) => new(Key, _path, problem);
}
