using System.Runtime.InteropServices;
using Akka.Actor;

namespace Raft.Actors.Timing;

/// <summary>
/// A monotonic clock that also counts the time in which the machine was suspended. Leases and locks need it: the other
/// machines did not stop, and may have given them to another owner. Its timers are those of .NET, which do not count
/// this time, so they can fire late.
/// </summary>
/// <remarks>
/// On Linux and macOS .NET's own clock stands still while the machine sleeps. On Windows it does not. A virtual machine
/// that its host stops has no clock that counts this time.
/// </remarks>
internal sealed class MachineClock : TimeProvider
{
    private const int LinuxBootTime = 7;        // CLOCK_BOOTTIME
    private const int AppleMonotonic = 6;       // CLOCK_MONOTONIC, which continues during sleep there

    private static readonly int Clock =
        OperatingSystem.IsLinux() ? LinuxBootTime : OperatingSystem.IsMacOS() ? AppleMonotonic : -1;

    private readonly bool _isAvailable = Clock >= 0 && TryRead(out _);

    private MachineClock()
    {
    }

    /// <summary>The clock of this machine.</summary>
    public static MachineClock Instance { get; } = new();

    public override long TimestampFrequency => _isAvailable ? TimeSpan.TicksPerSecond : base.TimestampFrequency;

    /// <summary>The time since the machine started.</summary>
    public TimeSpan Now => GetElapsedTime(0);

    /// <summary>The clock for the actors of a system. A system with virtual time has its own.</summary>
    public static Func<TimeSpan> Of(ActorSystem system)
    {
        var time = SystemTime.Of(system);
        return () => time.GetElapsedTime(0);
    }

    public override long GetTimestamp() =>
        _isAvailable && TryRead(out var time)
            ? (time.Seconds * TimeSpan.TicksPerSecond) + (time.Nanoseconds / TimeSpan.NanosecondsPerTick)
            : base.GetTimestamp();

    private static bool TryRead(out TimeSpec time)
    {
        try
        {
            return ClockGetTime(Clock, out time) == 0;
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            time = default;
            return false;
        }
    }

    [DllImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    [SuppressGCTransition]
    private static extern int ClockGetTime(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private readonly struct TimeSpec
    {
        public readonly nint Seconds;
        public readonly nint Nanoseconds;
    }
}
