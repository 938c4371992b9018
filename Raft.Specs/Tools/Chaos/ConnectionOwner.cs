using System.Globalization;

namespace Raft.Specs.Tools.Chaos;

/// <summary>Finds the process of a local connection in /proc on Linux.</summary>
internal static class ConnectionOwner
{
    private const int LocalAddressColumn = 1;
    private const int RemoteAddressColumn = 2;
    private const int InodeColumn = 9;

    public static bool AreKnown => File.Exists("/proc/net/tcp");

    /// <summary>The node that connected from one port of this machine to another, or null if it is unknown.</summary>
    public static int? Find(int from, int to, IEnumerable<int> nodes, Func<int, int?> processOf)
    {
        // A socket of .NET also listens on IPv6, so it is in the other file.
        var files = new[] { "/proc/net/tcp", "/proc/net/tcp6" }.Where(File.Exists);
        if (!AreKnown || Inode(files.SelectMany(file => File.ReadLines(file).Skip(1)), from, to) is not { } inode)
            return null;
        var wanted = $"socket:[{inode}]";
        foreach (var node in nodes)
        {
            if (processOf(node) is { } process && Holds(process, wanted))
                return node;
        }

        return null;
    }

    /// <summary>
    /// The number of a connection's socket. On a busy machine another process can use the same port for a connection to
    /// somewhere else, so both ports must match.
    /// </summary>
    /// <param name="sockets">The lines of <c>/proc/net/tcp</c> without the first one.</param>
    /// <param name="from">The port of the process that connected.</param>
    /// <param name="to">The port that it connected to.</param>
    internal static string? Inode(IEnumerable<string> sockets, int from, int to)
    {
        var (local, remote) = (Suffix(from), Suffix(to));
        return sockets.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(columns => columns[LocalAddressColumn].EndsWith(local, StringComparison.Ordinal)
                && columns[RemoteAddressColumn].EndsWith(remote, StringComparison.Ordinal))
            .Select(columns => columns[InodeColumn])
            .FirstOrDefault(inode => inode != "0");
    }

    private static string Suffix(int port) => ":" + port.ToString("X4", CultureInfo.InvariantCulture);

    private static bool Holds(int process, string wanted)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries($"/proc/{process}/fd")
                .Any(entry => new FileInfo(entry).LinkTarget == wanted);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
