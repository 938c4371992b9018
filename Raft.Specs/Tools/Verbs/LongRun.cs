using System.Runtime.InteropServices;
using Raft.Host.Output;
using Spectre.Console;

namespace Raft.Specs.Tools.Verbs;

/// <summary>
/// A verb that starts processes and runs for minutes. It shows its progress, and cleans up after Ctrl-C.
/// </summary>
internal static class LongRun
{
    private const int Unknown = 3;
    private const int Interrupted = 130;

    /// <summary>Runs the verb. Returns its exit code, 3 if it had no result, or 130 after an interruption.</summary>
    /// <param name="verb">The name of the verb.</param>
    /// <param name="run">Runs until the end or until the token is cancelled.</param>
    public static int Run(string verb, Func<CancellationToken, Task<int>> run)
    {
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        try
        {
            return run(stop.Token).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            Console.Error.WriteLine($"raft: {verb}: interrupted; all its processes, mounts and files are removed");
            return Interrupted;
        }
        catch (Exception broken) when (broken is TimeoutException or IOException or InvalidOperationException)
        {
            Console.Error.WriteLine($"raft: {verb}: {broken.Message}");
            return Unknown;
        }

        void Stop(PosixSignalContext signal)
        {
            // The clean-up comes first. Then the program ends by itself.
            signal.Cancel = true;
            stop.Cancel();
        }
    }

    /// <summary>Waits for the end, and shows the progress in a terminal.</summary>
    public static Task<T> Watch<T>(Task<T> end, Func<string> progress) => Console.IsOutputRedirected
        ? end
        : Terminal.Out.Status().Spinner(Spinner.Known.Dots).StartAsync("starting", async status =>
        {
            while (await Task.WhenAny(end, Task.Delay(200, CancellationToken.None)) != end)
                status.Status = Markup.Escape(progress());
            return await end;
        });
}
