<!--
  What the native program reaches by reflection; warnings.txt lists the places. HOCON can name any type, and Props any
  actor, and Akka.NET then calls a constructor. So all constructors stay. Other members stay only if code uses them,
  because each page of the program counts in a node's memory.
-->
<linker>
  <assembly fullname="Raft.Host"><type fullname="Raft.Host.*"><method name=".ctor" /></type></assembly>
  <assembly fullname="Raft.Actors">
    <type fullname="Raft.Actors.Remoting.No*"><method name=".ctor" /></type>
    <type fullname="Raft.Actors.Remoting.SafeMiscMessageSerializer"><method name=".ctor" /></type>
  </assembly>
  <assembly fullname="Akka.Remote">
    <type fullname="Akka.*"><method name=".ctor" /></type>
    <type fullname="Akka.Remote.Transport.DotNetty.*" preserve="methods" />
  </assembly>
  <assembly fullname="Akka.Persistence"><type fullname="Akka.*"><method name=".ctor" /></type></assembly>
  <assembly fullname="Akka.Cluster"><type fullname="Akka.*"><method name=".ctor" /></type></assembly>
  <assembly fullname="Akka.Coordination"><type fullname="Akka.*"><method name=".ctor" /></type></assembly>
  <!-- Without the readers of App.config and without reliable delivery, which the program never starts. -->
  <assembly fullname="Akka">
    <type fullname="Akka.Actor.*"><method name=".ctor" /></type>
    <type fullname="Akka.Dispatch.*"><method name=".ctor" /></type>
    <type fullname="Akka.Event.*"><method name=".ctor" /></type>
    <type fullname="Akka.IO.*"><method name=".ctor" /></type>
    <type fullname="Akka.Pattern.*"><method name=".ctor" /></type>
    <type fullname="Akka.Routing.*"><method name=".ctor" /></type>
    <type fullname="Akka.Serialization.*"><method name=".ctor" /></type>
    <type fullname="Akka.Util.*"><method name=".ctor" /></type>
    <type fullname="Akka.Tools.MatchHandler.*" preserve="methods" />
    <!-- Akka's default settings name these, and never create one. -->
    <type fullname="Akka.Configuration.Config" preserve="nothing" />
    <type fullname="Akka.Delivery.Internal.IDeliverySerializable" preserve="nothing" />
  </assembly>
</linker>
