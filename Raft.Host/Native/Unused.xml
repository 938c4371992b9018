<!-- reference.conf replaces Akka's JSON serializer. Its code would bring Json.NET, XML, DataSet and the C# binder. -->
<linker>
  <assembly fullname="Akka">
    <type fullname="Akka.Serialization.NewtonSoftJsonSerializer">
      <method signature="System.Byte[] ToBinary(System.Object)" body="remove" />
      <method signature="System.Object FromBinary(System.Byte[],System.Type)" body="remove" />
    </type>
  </assembly>
</linker>
