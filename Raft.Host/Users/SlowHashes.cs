using System.Net;
using Raft.Host.Security;

namespace Raft.Host.Users;

/// <summary>
/// Hashes passwords, one at a time and on a thread of its own: the node needs the other processors and the threads of
/// the pool. The addresses of the clients take turns, so one of them cannot lock out the others.
/// </summary>
internal sealed class SlowHashes
{
    /// <summary>The most passwords that wait, and those of one address.</summary>
    public const int MostWaiting = 4096, MostOfOne = 1024;

    private readonly Dictionary<IPAddress, Line> _lines = [];
    private Task _last = Task.CompletedTask;
    private int _waiting;

    /// <summary>The token for a password; null if too many are waiting.</summary>
    /// <param name="known">
    /// Returns the token if it needs no hash. It is called in the client's turn, which a wrong password keeps until its
    /// hash is done. Otherwise a client could try passwords at any rate, and wait only for the quick answer.
    /// </param>
    /// <param name="compute">Computes the token.</param>
    /// <param name="from">The address of the client.</param>
    /// <param name="cancel">Ends the wait for the turn.</param>
    public async Task<string?> Token(
        Func<string?> known, Func<string> compute, IPAddress? from, CancellationToken cancel)
    {
        var client = ClientAddress.Of(from);
        if (Enter(client) is not { } line)
            return null;
        try
        {
            await line.Turn.WaitAsync(cancel);
            try
            {
                return known() ?? await AfterOthers(compute);
            }
            finally
            {
                line.Turn.Release();
            }
        }
        finally
        {
            Leave(client, line);
        }
    }

    private Task<string> AfterOthers(Func<string> compute)
    {
        lock (_lines)
        {
            var next = _last.ContinueWith(
                _ => compute(), CancellationToken.None, TaskContinuationOptions.LongRunning, TaskScheduler.Default);
            _last = next;
            return next;
        }
    }

    private Line? Enter(IPAddress client)
    {
        lock (_lines)
        {
            var line = _lines.GetValueOrDefault(client);
            if (_waiting >= MostWaiting || line?.Waiting >= MostOfOne)
                return null;
            _lines[client] = line ??= new Line();
            (_waiting, line.Waiting) = (_waiting + 1, line.Waiting + 1);
            return line;
        }
    }

    private void Leave(IPAddress client, Line line)
    {
        lock (_lines)
        {
            _waiting--;
            if (--line.Waiting == 0 && _lines.Remove(client))
                line.Turn.Dispose();
        }
    }

    /// <summary>The passwords of one address.</summary>
    private sealed class Line
    {
        public SemaphoreSlim Turn { get; } = new(1);

        public int Waiting { get; set; }
    }
}
