using System.Runtime.InteropServices;

namespace Raft.Host.Nodes;

/// <summary>One token for Ctrl-C, SIGTERM and a closed terminal. The process ends after its work has ended.</summary>
internal sealed class StopSignals : IDisposable
{
    // Windows ends the process sooner: by default after 5 s.
    private static readonly TimeSpan LongestClosing = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _stop = new();
    private readonly List<PosixSignalRegistration> _registrations = [];
    private volatile bool _isClosing;

    public StopSignals()
    {
        foreach (var signal in new[] { PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP })
            _registrations.Add(PosixSignalRegistration.Create(signal, Stop));
        // Ctrl-Break, which is the only event that one program can send to a single other one.
        if (OperatingSystem.IsWindows())
            _registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGQUIT, Stop));
    }

    public CancellationToken Token => _stop.Token;

    /// <summary>Stops the work, as a signal does.</summary>
    public void Stop()
    {
        try
        {
            _stop.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // A second signal, while the process ends after the first one.
        }
    }

    /// <summary>
    /// Stops when standard input ends: if the parent process ends in any way, its end of the pipe closes. This works on
    /// every platform.
    /// </summary>
    public void StopWithParent()
    {
        var watch = new Thread(() =>
        {
            using var input = Console.OpenStandardInput();
            var buffer = new byte[256];
            while (input.Read(buffer) > 0)
            {
                // The input itself does not matter.
            }
            Stop();
        })
        { IsBackground = true, Name = "parent-watch" };
        watch.Start();
    }

    public void Dispose()
    {
        // Windows does not remove a handler while it runs.
        if (!_isClosing)
            _registrations.ForEach(registration => registration.Dispose());
        _stop.Dispose();
    }

    private void Stop(PosixSignalContext signal)
    {
        signal.Cancel = true;
        // After a closed window or at a shutdown, Windows ends the process as soon as this method returns.
        var isLast = OperatingSystem.IsWindows() && signal.Signal is PosixSignal.SIGHUP or PosixSignal.SIGTERM;
        _isClosing |= isLast;
        Stop();
        if (isLast)
            Thread.Sleep(LongestClosing);
    }
}
