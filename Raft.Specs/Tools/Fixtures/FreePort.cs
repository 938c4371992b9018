using System.Net;
using System.Net.Sockets;

namespace Raft.Specs.Tools.Fixtures;

/// <summary>
/// Free ports below the range that the operating system assigns. Each run of the specs on this machine has its own
/// share, so no other run can take a port before its use.
/// </summary>
internal static class FreePort
{
    /// <summary>The number of consecutive ports of <see cref="Rows"/>. There are as many 1,000 above them.</summary>
    public const int InARow = 9;

    // A share is 200 ports of every thousand from 12,000 to 32,000. The lower ones are single ports, the upper ones
    // consecutive ports. A whole run needs fewer. If a port were used twice, its first node could be down only for a
    // moment.
    private const int First = 12_000;
    private const int FirstRow = 24_000;
    private const int Last = 32_000;
    private const int ShareSize = 200;
    private const int Shares = 1000 / ShareSize;
    private const int RowSize = 10;

    // Open until this process ends.
    private static FileStream? _claim;

    private static readonly int Share = Claim();

    private static int _next = -1;
    private static int _nextRow = -1;

    /// <summary>One port.</summary>
    public static int Next()
    {
        const int count = (FirstRow - First) / 1000 * ShareSize;
        return Take(count, () => Interlocked.Increment(ref _next), IsFree, number =>
            First + (number / ShareSize * 1000) + (Share * ShareSize) + (number % ShareSize));
    }

    /// <summary>
    /// The first of nine consecutive ports. The nine ports 1,000 above them are free too. A demo needs them.
    /// </summary>
    public static int Rows()
    {
        const int rows = ShareSize / RowSize;
        const int count = (Last - FirstRow) / 2000 * rows;
        return Take(count, () => Interlocked.Increment(ref _nextRow), AreFree, number =>
            FirstRow + (number / rows * 2000) + (Share * ShareSize) + (number % rows * RowSize));
    }

    /// <summary>Whether no process listens on the port.</summary>
    public static bool IsFree(int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Loopback, port);
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static bool AreFree(int first) =>
        Enumerable.Range(first, InARow).All(port => IsFree(port) && IsFree(port + 1000));

    private static int Take(int count, Func<int> next, Func<int, bool> isFree, Func<int, int> portOf)
    {
        for (var tried = 0; tried < count; tried++)
        {
            var port = portOf(next() % count);
            if (isFree(port))
                return port;
        }
        throw new InvalidOperationException("no free port");
    }

    private static int Claim()
    {
        for (var share = 0; share < Shares; share++)
        {
            try
            {
                _claim = new FileStream(
                    Path.Combine(Path.GetTempPath(), $"raft-specs-ports-{share}"), FileMode.OpenOrCreate,
                    FileAccess.ReadWrite, FileShare.None);
                return share;
            }
            catch (Exception taken) when (taken is IOException or UnauthorizedAccessException)
            {
                // another run or another user has it
            }
        }
        return Environment.ProcessId % Shares;
    }
}
